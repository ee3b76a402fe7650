package linesum

import "rpp-node/prover/platform/kernels"

//go:generate go run ./internal/gen

//go:noescape
func addAVX2(sums *uint64, lines, weights *uint32, lineBytes, count, vectors int)

// addVectors is addBlock for the first words of each line, as far as they fill vectors. It returns their number.
func (s *Sum) addVectors(lines, weights []uint32) int {
	vectors := s.words / lanes
	if vectors == 0 || kernels.Active() == kernels.Portable {
		return 0
	}
	addAVX2(&s.sums[0][0][0], &lines[0], &weights[0], 4*s.words, len(weights)/Weights, vectors)
	return vectors * lanes
}
