package gpu

import (
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/soundness"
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

func TestSlotsShareTheCostOfTheirContexts(t *testing.T) {
	for slots, want := range map[int]int64{1: 7168 << 20, 4: 1408 << 20, 16: 0} {
		if got := SlotUsableBytes(Info{MemoryBytes: 8 << 30}, slots); got != want {
			t.Errorf("%d slots have %d bytes each, want %d", slots, got, want)
		}
	}
}

func TestIntegratedGPUMayReplaceCachedFiles(t *testing.T) {
	for _, c := range []struct {
		integrated, fits bool
		host             int64
	}{{true, true, 4 << 30}, {true, false, 200 << 20}, {false, false, 4 << 30}} {
		d := newDevice(Info{MemoryBytes: 8 << 30, Integrated: c.integrated}, &watched{free: 100 << 20})
		d.HostAvailable = func() int64 { return c.host }
		if d.plan(1 << 30); (d.err == nil) != c.fits {
			t.Errorf("%+v: %v", c, d.err)
		}
	}
}
