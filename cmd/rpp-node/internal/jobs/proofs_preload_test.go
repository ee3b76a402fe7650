package jobs

import (
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/keys"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/keycmd"
)

func TestPreloadIsReadyOnlyIfEveryDeviceHasTheKey(t *testing.T) {
	t.Setenv("COLUMNS", "")
	for _, c := range []struct {
		second        *rppv1.KeyLoad
		cell, warning string
		fails         bool
	}{
		{&rppv1.KeyLoad{State: keys.Loaded}, "ready", "", false},
		{&rppv1.KeyLoad{State: keys.NoCapacity}, "no-room", "w/1: not enough memory for state/small", false},
		{&rppv1.KeyLoad{State: keys.Loading}, "loading", "w/1: still loading state/small", false},
		{&rppv1.KeyLoad{State: keys.LoadUnknown, Reason: "it is silent"}, "stored", "because it is silent", false},
		{&rppv1.KeyLoad{State: keys.LoadFailed, Reason: "it crashed"}, "failed", "w/1: failed to load state/small//: it crashed", true},
	} {
		k := &rppv1.KeyCoverage{Family: "state", Variant: "small", Nodes: map[string]string{"w": "ready"}}
		c.second.Node, c.second.Devices = "w", []uint32{1}
		k.Loads = []*rppv1.KeyLoad{{Node: "w", State: keys.Loaded, Devices: []uint32{0}}, c.second}
		m := &rppv1.PreloadResponse{Keys: []*rppv1.KeyCoverage{k}}
		var table, warnings strings.Builder
		if err := keycmd.PrintCoverage(&table, m.Keys); err != nil || !strings.HasSuffix(table.String(), " "+c.cell+"\n") {
			t.Errorf("%v: want %s in\n%s", err, c.cell, &table)
		}
		e := &cli.Env{Err: &warnings}
		if err := new(proofsPreloadCmd).judge(e, m); (err != nil) != c.fails || !strings.Contains(warnings.String(), c.warning) {
			t.Errorf("%s: %v after %q", c.cell, err, &warnings)
		}
		if err := (&proofsPreloadCmd{Strict: true}).judge(e, m); (err == nil) != (c.cell == "ready") {
			t.Errorf("%s with --strict: %v", c.cell, err)
		}
	}
}
