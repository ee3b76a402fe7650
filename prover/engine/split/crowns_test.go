package split

import (
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
)

// A successor confirms the subtrees of departed members by the digests and checksums in their crown.
func TestCrownRestoresTheResultsThatAConfirmationNeeds(t *testing.T) {
	s, own := load(t, "mixed_p2_d5_odd", "mixed2").newState(shard.Plan{LogShards: 1, LogCrown: 2})
	defer own.Release()
	commit := &stepExecutor[field.E]{request[field.E]{job: s.Job, step: shard.Step{Kind: shard.Commit, Tree: shard.TreeID{Round: system.Main}}}, own}
	made, err := commit.compute([]int{0, 1}, nil)
	if err != nil {
		t.Fatal(err)
	}
	kept := crown{checksums: []Digest{{1}, {2}}}
	for _, r := range made {
		kept.nodes = append(kept.nodes, r.result.(shard.Result).Digests...)
	}
	restored := commit.restore(&kept)
	if !slices.EqualFunc(restored, made, func(a, b shardResult) bool { return a.digest == b.digest }) || restored[0].checksum != (Digest{1}) || restored[1].checksum != (Digest{2}) {
		t.Errorf("the crown gives %v, want the digests of %v", restored, made)
	}
	for name, malformed := range map[string]crown{
		"a missing node":     {nodes: kept.nodes[1:], checksums: kept.checksums},
		"a missing checksum": {nodes: kept.nodes, checksums: kept.checksums[1:]},
		"an unreduced word":  {nodes: append([]merkle.Digest{{^uint32(0)}}, kept.nodes[1:]...), checksums: kept.checksums},
	} {
		if commit.restore(&malformed) != nil {
			t.Errorf("a crown with %s is used", name)
		}
	}
}

func TestStateKeepsEachCrownOnceAndWithinItsLimits(t *testing.T) {
	var list crowns
	large := make([]merkle.Digest, maxCrownBytes/2/digestBytes)
	list.add(crown{step: Digest{1}, nodes: large}, crown{step: Digest{1}}, crown{step: Digest{2}, nodes: large})
	if len(list) != 1 || len(list[0].nodes) != len(large) {
		t.Fatalf("the state has %d crowns", len(list))
	}
	list = nil
	for i := range maxCrowns + 1 {
		list.add(crown{step: Digest{byte(i)}})
	}
	if len(list) != maxCrowns {
		t.Errorf("the state has %d crowns, want %d", len(list), maxCrowns)
	}
}
