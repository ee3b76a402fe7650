package circuittest_test

import (
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/soundness"
)

// must returns a function that fails the test if there was an error, and otherwise returns the value.
func must[T any](v T, err error) func(testing.TB) T {
	return func(tb testing.TB) T {
		tb.Helper()
		if err != nil {
			tb.Fatal(err)
		}
		return v
	}
}

// job describes the proof of a sample witness.
type job struct {
	family, variant, profile string
	size                     int
}

func (j job) sample(tb testing.TB) circuit.Witness {
	id := uint64(chain)
	f := must(circuit.ByName(j.family))(tb)
	return must(f.SampleOf(circuit.SampleOptions{Variant: j.variant, Size: j.size, Seed: 1, Chain: &id}))(tb)
}

func (j job) prepare(tb testing.TB) (*family.Prepared, *family.Keys) {
	p := must(family.Prepare(j.family, j.sample(tb).Binary()))(tb)
	vk := must(derive.Verifying(p.Variant, must(soundness.ProfileByName(j.profile))(tb), merkle.Poseidon2, cpu))(tb)
	return p, &family.Keys{VK: vk, PK: must(derive.Proving(vk, p.Variant.Circuit(), chain, cpu))(tb)}
}

var onCPU = engine.Options{Device: cpu, Plan: shard.DefaultPlan()}

// A proof stays within its size, and is accepted for the statement of its witness and for no other statement.
func TestProve(t *testing.T) {
	testenv.Long(t)
	for _, c := range []struct {
		job
		maxKiB int
		long   bool
	}{
		{job{"transaction", "single", "production", 1}, 450, false},
		{job{"state", "block-4", "fast", 4}, 450, false},
		{job{"uptime", "hour-3", "fast", 3}, 400, false},
		{job{"uptime", "batch-2x3", "fast", 5}, 400, false},
		{job{"uptime", "hour", "production", 12}, 400, true},
		{job{"consensus", "validators-8", "fast", 8}, 512, false},
		{job{"consensus", "validators-128", "production", 96}, 512, true},
	} {
		if c.long && testing.Short() {
			continue
		}
		t.Run(c.family+"/"+c.variant, func(t *testing.T) {
			p, keys := c.prepare(t)
			s, w, err := p.Spec(keys.VK, chain)
			if err != nil {
				t.Fatal(err)
			}
			file := must(family.Make(keys, s, w, onCPU))(t).File
			if n := len(file.Encode()); n > c.maxKiB<<10 {
				t.Errorf("%d bytes, want at most %d KiB", n, c.maxKiB)
			}
			if err := family.NewVerifier(0).Judge(keys.VK, s, file.Encode()); err != nil {
				t.Error(err)
			}
			v := must(family.Begin(keys.VK, chain, file.LogHeights, 0))(t)
			if err := v.Verify(file.Publics, file.Proof); err != nil {
				t.Error(err)
			}
			for _, list := range file.Publics {
				for i := range list {
					list[i] ^= 1
					if v.Verify(file.Publics, file.Proof) == nil {
						t.Errorf("accepted with another public value %d", i)
					}
					list[i] ^= 1
				}
			}
		})
	}
}

// BenchmarkFamilies measures the variants that chains use.
func BenchmarkFamilies(b *testing.B) {
	for _, j := range []job{
		{"transaction", "single", "production", 1},
		{"state", "block-512", "production", 512},
		{"uptime", "hour", "production", 12},
		{"uptime", "batch-128x7", "production", 700},
		{"consensus", "validators-128", "production", 96},
	} {
		b.Run(j.family+"/"+j.variant, j.benchmark)
	}
}

func (j job) benchmark(b *testing.B) {
	p, keys := j.prepare(b)
	file := must(p.Prove(keys, chain, onCPU))(b).File
	b.Run("sample", func(b *testing.B) {
		for b.Loop() {
			j.sample(b)
		}
	})
	b.Run("traces", func(b *testing.B) {
		for b.Loop() {
			traces, _, err := p.Witness.Traces()
			for _, m := range must(traces, err)(b) {
				m.Put()
			}
		}
	})
	b.Run("prove", func(b *testing.B) {
		for b.Loop() {
			must(p.Prove(keys, chain, onCPU))(b)
		}
		b.ReportMetric(float64(len(file.Proof)), "proof-B")
	})
	b.Run("verify", func(b *testing.B) {
		v := must(family.Begin(keys.VK, chain, file.LogHeights, 0))(b)
		for b.Loop() {
			if err := v.Verify(file.Publics, file.Proof); err != nil {
				b.Fatal(err)
			}
		}
	})
}
