package steps

import (
	"bytes"
	"fmt"
	"testing"

	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
)

// TestAggregateGate proves a lift and its seal on the GPU and on the CPU. They cover the shapes of all nodes.
func TestAggregateGate(t *testing.T) {
	d := open(t)
	if !testenv.FullSize(t) {
		testenv.SkipToStep(t, "make gate-gpu SCALE=1")
	}
	s, set := smallest(t, "pruning", "production", merkle.Poseidon2), aggregate.SetOf(small.Chain)
	o := engine.Options{Device: cpu, Plan: shard.DefaultPlan(), KeepMemory: true}
	leaf, witness, err := s.Spec(s.keys.VK, small.Chain)
	must(t, err)
	made, err := family.Make(s.keys, leaf, witness, o)
	must(t, err)
	plan, err := set.PlanJobs([]aggregate.JobInput{{Spec: leaf}}, merkle.Poseidon2.String())
	must(t, err)
	child := made.File.Encode()
	for _, j := range plan.Jobs {
		k, err := set.LoadKey(j.Spec.Variant, cpu, func(int64) error { return nil })
		must(t, err)
		t.Cleanup(k.Release)
		var files [2][]byte
		for i, a := range []shard.Accelerator{nil, d} {
			o.Accelerator = a
			files[i], err = k.Make(j.Spec, [][]byte{child}, o)
			must(t, err)
		}
		if child = files[0]; !bytes.Equal(child, files[1]) {
			t.Errorf("the GPU makes another %s than the CPU", j.Kind)
		}
	}
	u := d.Usage()
	fmt.Printf("gpu aggregate nodes=%d tasks=%d fallbacks=%d\n", len(plan.Jobs), u.Tasks, u.Fallbacks)
	if u.Tasks == 0 || u.Fallbacks > 0 {
		t.Errorf("%+v", u)
	}
}
