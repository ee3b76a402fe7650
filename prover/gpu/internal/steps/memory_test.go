package steps

import (
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// The trace goes up once, nothing of its size comes back, and the memory is what was predicted.
func TestTrafficAndMemory(t *testing.T) {
	d, x := open(t), field.KoalaBear4
	b, err := circuit.BenchmarkByName("poseidon2")
	must(t, err)
	c := b.Build(x.Base)
	s, err := system.New(&c, x, merkle.Keccak, fri.Params{LogBlowup: 1, MaxLogArity: 3, NumQueries: 100}, nil)
	must(t, err)
	traces := []matrix.Matrix{matrix.New(1<<13, c.Tables[0].Width)}
	w := &stark.Witness{Traces: traces, Publics: b.Fill(x.Base, traces, 2)}
	_, err = stark.Prove(stark.NewKey(s, cpu), w, stark.Options{Device: cpu, Plan: shard.DefaultPlan(), Accelerator: d})
	must(t, err)
	u, trace := d.Usage(), 4*int64(len(traces[0].Values))
	if u.Fallbacks > 0 || u.Uploaded > trace+trace/20 || u.Downloaded > trace/20 || u.PeakBytes > u.Predicted || u.Predicted > u.PeakBytes+u.PeakBytes/10+16<<20 {
		t.Errorf("a trace of %d bytes: %+v", trace, u)
	}
}
