package small

import (
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest"
)

// Chain is the chain ID of all samples whose statement names a chain.
const Chain = circuittest.Chain

// Sample describes a witness that can be generated.
type Sample struct {
	circuittest.Sample
	family string
}

// Samples lists the samples of a family, the smallest variant first.
func Samples(family string) (list []Sample) {
	for _, s := range circuittest.FixtureOf(family).Samples {
		list = append(list, Sample{s, family})
	}
	return list
}

// Witness generates the witness and returns its binary form.
func (s Sample) Witness() ([]byte, error) {
	f, err := circuit.ByName(s.family)
	if err != nil {
		return nil, err
	}
	chain := uint64(Chain)
	w, err := f.SampleOf(circuit.SampleOptions{Variant: s.Variant, Size: s.Size, Seed: s.Seed, Chain: &chain})
	if err != nil {
		return nil, err
	}
	return w.Binary(), nil
}
