//width:31

package engine

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
)

// proverOptions returns the options of the prove function.
func proverOptions(o Options) stark.Options {
	return stark.Options{Device: o.CPU(), Accelerator: o.Accelerator, Plan: o.Plan, Frugal: o.Frugal, Begin: o.Begin, Stop: o.Stop}
}

// cellFactor and productFactor scale the costs in cost.go of moving a trace cell and of multiplying two elements. Those
// costs were measured with 31-bit fields, so both factors are 1 here.
const cellFactor, productFactor = 1, 1

// poseidon2Cost estimates the time of a Poseidon2 permutation with the default rounds, divided by the number of
// elements in its state. The figures are empirical, and the unit is nanoseconds of one AVX2 core.
func poseidon2Cost(f *field.Field) float64 {
	const koalaBear, babyBearFactor = 7.1, 1.4 // BabyBear's S-box has a higher degree
	if f == field.BabyBear {
		return koalaBear * babyBearFactor
	}
	return koalaBear
}

// rowsScratchBytes is the function that computes the scratch memory of ntt.ExtendRows. It has a name of its own so that
// prover/goldilocks can define it differently.
var rowsScratchBytes = ntt.ScratchBytes
