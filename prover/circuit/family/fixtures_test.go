package family

import (
	"sync"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/key"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
)

const chain = 7

var (
	cpu   = device.NewCPU(2)
	onCPU = engine.Options{Device: cpu, Plan: shard.DefaultPlan()}

	small = sync.OnceValue(func() *fixture { return newFixture("pruning", "block-16") })
	// medium has the smallest variant whose frugal mode saves much memory.
	medium = sync.OnceValue(func() *fixture { return newFixture("consensus", "validators-128") })
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// fixture is a job of profile fast, with its keys.
type fixture struct {
	keys    Keys
	spec    *spec.Spec
	witness []byte
	file    []byte // its proof in normal mode
}

func newFixture(family, variant string) *fixture {
	known, chainID := must(circuit.ByName(family)), uint64(chain)
	sample := must(known.SampleOf(circuit.SampleOptions{Variant: variant, Size: must(known.SampleSize(variant)), Seed: 1, Chain: &chainID}))
	p, f := must(Prepare(family, sample.Binary())), new(fixture)
	f.keys.VK = must(derive.Verifying(p.Variant, must(soundness.ProfileByName("fast")), merkle.Poseidon2, cpu))
	f.keys.PK = must(derive.Proving(f.keys.VK, p.Variant.Circuit(), chain, cpu))
	var err error
	if f.spec, f.witness, err = p.Spec(f.keys.VK, chain); err != nil {
		panic(err)
	}
	f.file = must(f.make(onCPU)).File.Encode()
	return f
}

func (f *fixture) make(o engine.Options) (*engine.Made, error) {
	return Make(&f.keys, f.spec, f.witness, o)
}

func pruningFamily() *circuit.Family {
	f, err := circuit.ByName(pruning.Family)
	if err != nil {
		panic(err)
	}
	return f
}

// with returns a copy of the fixture's spec, changed.
func (f *fixture) with(change func(*spec.Spec)) *spec.Spec {
	s := *f.spec
	s.Publics = nil
	for _, p := range f.spec.Publics {
		s.Publics = append(s.Publics, append(p[:0:0], p...))
	}
	change(&s)
	return &s
}

// first is the index of the first table with public values.
func (f *fixture) first() int {
	for i, p := range f.spec.Publics {
		if len(p) > 0 {
			return i
		}
	}
	panic("no public values")
}

func otherKey(t *testing.T, variant, profile string) *key.Verifying {
	t.Helper()
	v, err := pruningFamily().Variant(variant)
	if err != nil {
		t.Fatal(err)
	}
	p, err := soundness.ProfileByName(profile)
	if err != nil {
		t.Fatal(err)
	}
	vk, err := derive.Verifying(v, p, merkle.Poseidon2, cpu)
	if err != nil {
		t.Fatal(err)
	}
	return vk
}
