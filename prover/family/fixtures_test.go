package family

import (
	"sync"

	"rpp-node/prover/circuit"
	"rpp-node/prover/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shard"
	"rpp-node/prover/soundness"
	"rpp-node/prover/spec"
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
	p, f := must(Prepare(nil, family, sample.Binary(), nil)), new(fixture)
	f.keys.VK = must(derive.Verifying(p.Variant, must(soundness.ProfileByName("fast")), merkle.Poseidon2, cpu))
	f.keys.PK = must(derive.Proving(f.keys.VK, p.Variant.Circuit(), chain, cpu))
	var err error
	if f.spec, f.witness, err = p.Spec(f.keys.VK, chain); err != nil {
		panic(err)
	}
	f.file = must(f.order(nil).Make(onCPU)).File.Encode()
	return f
}

// order returns the job as a worker's device orders it. The group may be nil.
func (f *fixture) order(g *engine.Group) *Order {
	r := must(OrderOf(&f.keys, f.spec, f.witness, cpu))
	r.Group = engine.DriverGroup(g, f.spec)
	return r
}
