package shapetest

import "rpp-node/prover/engine/mask"

// Seed returns a fixed seed of masks for each number. Unlike a seed of one repeated byte, a worker accepts it.
func Seed(number byte) *[mask.SeedBytes]byte {
	seed := new([mask.SeedBytes]byte)
	for i := range seed {
		seed[i] = number + byte(i)
	}
	return seed
}
