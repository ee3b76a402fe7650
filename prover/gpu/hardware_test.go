package gpu

import (
	"bytes"
	"os/exec"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

// What a scheduler admits by a processor's peak fits the GPU and its host.
func TestAdmits(t *testing.T) {
	var costs family.Predictor
	for _, f := range circuit.Families() {
		for _, v := range f.Variants {
			for _, profile := range soundness.Profiles()[:2] {
				cost, err := costs.Cost(&spec.Spec{Family: f.Name, Variant: v.Name, Profile: profile.Name, Hash: "keccak"}, 1)
				must(t, err)
				s, err := derive.Check(&v, profile, merkle.Keccak)
				must(t, err)
				for _, heights := range v.Heights {
					gpuBytes, host := gpusize.Footprint(shard.NewJob(s, nil, nil, heights, nil, shard.DefaultPlan())), engine.ParticipantBytes(cost.PeakBytes, cost.Cells)
					if Admits(gpuBytes, 0) > cost.PeakBytes || Admits(1<<50, host) > cost.PeakBytes {
						t.Errorf("%s/%s, %s: %d bytes on a processor, %d on a GPU, %d on its host", f.Name, v.Name, profile.Name, cost.PeakBytes, gpuBytes, host)
					}
				}
			}
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Package hardware must serve every field without a change.
func TestHardwareImportsNoField(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "./internal/hardware").Output()
	must(t, err)
	if !bytes.Contains(out, []byte("/internal/driver\n")) || bytes.Contains(out, []byte("/field\n")) {
		t.Errorf("it imports these packages:\n%s", out)
	}
}
