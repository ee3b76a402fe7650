package settings

import (
	"bytes"
	"flag"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "write the golden files")

const (
	minute = uint64(time.Minute)
	hour   = uint64(time.Hour)
	// silent stands for a voter that has not reported.
	silent = ^uint64(0)
)

func TestMigrate(t *testing.T) {
	for _, c := range []struct {
		name, key string
		present   uint64
		voters    []uint64
		want      uint64
	}{
		{"the longest retention applies", KeepProofs, hour, []uint64{hour, 3 * hour, 2 * hour}, 3 * hour},
		{"the leader's shorter retention does not", KeepProofs, hour, []uint64{minute, hour, hour}, hour},
		{"agreement on a shorter retention deletes nothing", KeepProofs, hour, []uint64{minute, minute, minute}, hour},
		{"a silent voter does not hold a longer retention back", KeepProofs, hour, []uint64{2 * hour, silent, silent}, 2 * hour},
		{"more frequent checks apply", "limits.gpu_repeat_every", 1000, []uint64{0, 10, 1000}, 10},
		{"any check is safer than none", "limits.gpu_repeat_every", 0, []uint64{0, 1000}, 1000},
		{"a default does not end scaling from zero", "limits.wait_for_worker", hour, []uint64{0, hour}, hour},
		{"one voter does not make accepted jobs fail", "limits.wait_for_worker", 0, []uint64{minute, 0}, 0},
		{"a growing time limit replaces a short limit", "devices.circuit_time_limit", minute, []uint64{minute, 0}, 0},
		{"a growing time limit does not replace a long limit", "devices.circuit_time_limit", 9 * hour, []uint64{0, 9 * hour}, 9 * hour},
		{"a long limit does not replace a growing limit", "devices.circuit_time_limit", 0, []uint64{9 * hour, 0}, 0},
		{"a tuning value stays", "limits.split_cells", 5, []uint64{1, 9, 5}, 5},
		{"an unlimited quota applies", Quota, 1 << 30, []uint64{1 << 30, 0, 2 << 30}, 0},
		{"the leader's small quota does not", Quota, 0, []uint64{1 << 30, 0}, 0},
		{"a shorter heartbeat applies", heartbeat, uint64(2 * time.Second), []uint64{uint64(time.Second)}, uint64(time.Second)},
		{"a limit above the cluster's whole limit does not", tenantJobs, 5, []uint64{1 << 20}, 5},
		{"no file changes the chain", ChainID, 1, []uint64{2, 2}, 1},
		{"no file changes the floor", SecurityFloor, math.Float64bits(90), []uint64{math.Float64bits(100)}, math.Float64bits(90)},
	} {
		present := Of(config.Default())
		present[c.key] = c.present
		var reports []Report
		for _, value := range c.voters {
			r := Report{}
			if value != silent {
				r.Values = Values{c.key: value}
			}
			reports = append(reports, r)
		}
		want := maps.Clone(present)
		want[c.key] = c.want
		if got, complete := Migrate(present, []string{c.key}, reports); !maps.Equal(got, want) || complete == slices.Contains(c.voters, silent) {
			t.Errorf("%s: got %d, want %d; complete: %v", c.name, got[c.key], c.want, complete)
		}
		if got, _ := Migrate(present, nil, reports); !maps.Equal(got, present) {
			t.Errorf("%s: the files change a settled value to %d", c.name, got[c.key])
		}
	}
}

// A new key is a cluster setting, unless it is listed here because it decides only for its own node.
func TestEveryKeyIsDecided(t *testing.T) {
	own := []string{
		"node.", "listen.", "log.", "health.", "cluster.gossip_cidrs", "limits.request_bytes", "advanced.raft_election_timeout",
		"devices.count", "devices.threads", "devices.memory", "devices.use_gpu_acceleration", "devices.gpus", "devices.gpu_slots",
		"store.min_free", "store.ballast", "store.cache", "store.key_cache", "store.keep_audit",
	}
	for key := range fieldPaths() {
		if isOwn := slices.ContainsFunc(own, func(prefix string) bool { return strings.HasPrefix(key, prefix) }); isOwn == (Named(key) != nil) {
			t.Errorf("%s must be either a cluster setting or a node's own", key)
		}
	}
}

func TestInvalidValuesAreDropped(t *testing.T) {
	v := Values{"limits.split_max": 99, "advanced.lease": 2 * hour, "advanced.heartbeat": 1, KeepProofs: 1 << 63, "a.later_key": 1, tenantJobs: 7}
	if got := v.Valid(); !maps.Equal(got, Values{tenantJobs: 7}) {
		t.Errorf("the valid values are %v", got)
	}
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, path string, b []byte) {
	t.Helper()
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestRecordOfEditsIsEmptiedButNotCreated(t *testing.T) {
	dir := datadir.Dir(t.TempDir())
	if err := ForgetEdits(identity.OS, dir); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(dir.SettingsFile()); err == nil {
		t.Error("a new voter has a record")
	}
	writeFile(t, dir.SettingsFile(), readFile(t, "testdata/settings.v1.json"))
	if err := ForgetEdits(identity.OS, dir); err != nil || len(readFile(t, dir.SettingsFile())) > 0 {
		t.Errorf("the record remains: %v", err)
	}
}

func TestAppliedFile(t *testing.T) {
	dir := datadir.Dir(t.TempDir())
	want := Applied{Values: Values{KeepProofs: hour, tenantJobs: 5}, Overridden: []string{KeepProofs}}
	if err := want.Save(identity.OS, dir); err != nil {
		t.Fatal(err)
	}
	file := readFile(t, dir.AppliedFile())
	testenv.Golden(t, "testdata/applied.v1.json", file, *update)
	if got, err := LoadApplied(identity.OS, dir); err != nil || !got.Equal(want) {
		t.Errorf("read %+v, want %+v: %v", got, want, err)
	}
	writeFile(t, dir.AppliedFile(), bytes.Replace(file, []byte("3600"), []byte("3601"), 1))
	if _, err := LoadApplied(identity.OS, dir); err == nil {
		t.Error("a damaged file is accepted")
	}
}
