package linesum

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/platform/kernels"
)

func randomWords(n int) []uint32 {
	words := make([]uint32, n)
	for i := range words {
		words[i] = rand.Uint32()
	}
	return words
}

func TestEveryKernelSetGivesTheDefinedSums(t *testing.T) {
	defer kernels.Use(kernels.Active())
	for _, words := range []int{0, 1, lanes, 5*lanes + 3} {
		for _, count := range []int{1, BlockLines, 3*BlockLines + 1} {
			lines, weights, want := randomWords(count*words), randomWords(count*Weights), make([]Word, words)
			for i, value := range lines {
				for k := range Weights {
					want[i%words][k] += uint64(value) * uint64(weights[i/words*Weights+k])
				}
			}
			for _, set := range kernels.Supported() {
				kernels.Use(set)
				sum, got := New(words), make([]Word, words)
				sum.Add(lines, weights)
				sum.AddTo(got)
				if !slices.Equal(got, want) {
					t.Errorf("%s: the checksum of %d lines of %d words is wrong", set, count, words)
				}
			}
		}
	}
}
