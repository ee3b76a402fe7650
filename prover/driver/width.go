//width:31

package driver

import (
	"rpp-node/prover/field"
	"rpp-node/prover/ntt"
)

// The costs of moving a cell and of multiplying two elements, relative to the figures in cost.go.
const cellFactor, productFactor = 1, 1

// poseidon2Cost is for each element of the state of a permutation with the default rounds.
func poseidon2Cost(f *field.Field) float64 {
	const koalaBear, babyBearFactor = 7.1, 1.4 // BabyBear's S-box has a higher degree
	if f == field.BabyBear {
		return koalaBear * babyBearFactor
	}
	return koalaBear
}

// rowsScratchBytes is the scratch memory of ntt.ExtendRows.
var rowsScratchBytes = ntt.ScratchBytes
