package mask

import (
	"rpp-node/prover/field"
	"rpp-node/prover/platform/kernels"
)

//go:generate go run ./internal/gen

//go:noescape
func acceptAVX2(words *field.Elem, vectors int, modulus uint32) int

// acceptVectors is accept for the first words, as far as they fill vectors. It also returns how many words it has read.
func acceptVectors(words []field.Elem, modulus uint32) (accepted, read int) {
	const lanes = 8
	vectors := len(words) / lanes
	if vectors == 0 || kernels.Active() == kernels.Portable {
		return 0, 0
	}
	return acceptAVX2(&words[0], vectors, modulus), vectors * lanes
}
