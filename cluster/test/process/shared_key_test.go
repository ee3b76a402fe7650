//go:build linux

package process

import (
	"fmt"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// shardsOf returns the shards for which a job's timeline has a step with this name.
func (h *heavyFleet) shardsOf(id []byte, step string) map[uint32]bool {
	resp, err := h.operator.Jobs.Get(h.ctx, &rppv1.GetRequest{Id: id, Timeline: true})
	h.must(err)
	shards := map[uint32]bool{}
	for _, span := range named(resp.Timeline.GetSpans(), step) {
		for _, shard := range span.Shards {
			shards[shard] = true
		}
	}
	return shards
}

// TestSharedKeyGate has two new workers prove a circuit with a small key twice.
func TestSharedKeyGate(t *testing.T) {
	testenv.Gate(t, "gate-shards")
	t.Setenv(stopsEnv, t.TempDir())
	bin, err := faultyProgram(t.TempDir(), failing) // No worker seems slow in that program, so a busy machine splits both proofs.
	if err != nil {
		t.Fatal(err)
	}
	h := newHeavyFleet(t, bin, splitAlways)
	h.useFiles(shapetest.H.WithLogRows(10).Files(t))
	h.addWorkers(2, 1<<30)
	first := h.prove(nil)
	all, hashed := h.shardsOf(first.id, "commit-trace"), h.shardsOf(first.id, split.CommitKey)
	if len(all) < 2 || len(hashed) != len(all) {
		t.Errorf("the group has hashed %d of the key's %d shards: %v", len(hashed), len(all), first.leases)
	}
	second := h.prove(nil)
	if len(h.shardsOf(second.id, split.QueryKey)) == 0 {
		t.Errorf("the second proof has not used the divided key: %v", second.leases)
	}
	if again := h.shardsOf(second.id, split.CommitKey); len(again) > 0 {
		t.Errorf("the second proof has hashed %d shards of the key again", len(again))
	}
	fmt.Printf("shared-key shards=%d hashed=%d\n", len(all), len(hashed))
}
