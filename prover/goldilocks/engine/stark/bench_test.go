package stark_test

import (
	"fmt"
	"math"
	"testing"

	"rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/goldilocks/system/fri"
	"rpp-node/prover/platform/memory"
)

// BenchmarkProve makes whole proofs on one thread, without grinding.
func BenchmarkProve(b *testing.B) {
	memory.Keep(math.MaxInt64)
	defer memory.Trim()
	defer memory.Keep(0)
	for _, c := range []struct {
		name                               string
		logRows, width, logBlowup, lookups int
	}{{"wide", 16, 64, 3, 0}, {"tall", 20, 8, 1, 0}, {"lookups", 16, 16, 1, 16}} {
		for _, hash := range []merkle.Kind{merkle.Keccak, merkle.Poseidon2W8, merkle.Poseidon2W12} {
			for _, degree := range degrees {
				b.Run(fmt.Sprintf("%s/%s/degree%d", c.name, hash, degree), func(b *testing.B) {
					in := shape{
						degree: degree, hash: hash, logRows: c.logRows, width: c.width, lookups: c.lookups,
						params: fri.Params{LogBlowup: c.logBlowup, MaxLogArity: 3, NumQueries: 100 / c.logBlowup},
					}.instance(b)
					for b.Loop() {
						must(in.prove(whole()))
					}
				})
			}
		}
	}
}
