package jobplan

import (
	"testing"

	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/scheduler/costmodel"
)

// A device proves a family with all its threads, although it proves a user's circuit with at most 32.
func TestPlansOfAFamilyCoverLargeDevices(t *testing.T) {
	var planner BuiltInPlanner
	for family, variant := range map[string]string{"state": "block-512", "pruning": "block-16"} {
		sp := &spec.Spec{Family: family, Variant: variant, Profile: jobspec.DefaultProfile, Hash: jobspec.DefaultHash}
		plans, err := planner.Plans(sp)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range plans {
			frugal := engine.ModeBits(p.Name.Mode).Frugal()
			for _, threads := range []int{32, 64, 256} {
				shape, _ := planner.Dimensions(sp, threads)
				mode := engine.Mode{Frugal: frugal, Split: p.Use != costmodel.OnCPU, LogShards: engine.MaxLogShards, Blocks: 1}
				need, planned := shape.Footprint(mode).Peak, p.HostBytes[min(threads, len(p.HostBytes))-1]+p.BlockBytes
				if engine.Mebibytes(need) != engine.Mebibytes(int64(planned)) {
					t.Errorf("%s, %+v: %d threads need %d bytes, but %d are planned", family, p.Name, threads, need, planned)
				}
			}
		}
	}
}
