package ntt

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/guard"
	"rpp-node/prover/platform/testenv"
)

// TestStaged: a worker that has panels in a row gives what workers of one panel each give, which
// stage nothing. It reads nothing behind the matrix.
func TestStaged(t *testing.T) {
	testenv.Long(t)
	everySet(t, func(t *testing.T) {
		if active().forwardStage == nil {
			return // this kernel set has no staged form
		}
		rng := rand.New(rand.NewPCG(7, 31))
		for log := minStagedLog - 1; log <= maxStagedLog; log++ {
			for i, width := range []int{3 * lane, 2*lane + 8, 2*lane + 15} {
				f, in, logBlowup := fields[log%2], Order((log+i)%2), 1+i%2
				values, from, shift := guard.Copy(t, guard.After, random(rng, f, width<<log)), unit(rng, f), unit(rng, f)
				want, got := make([]field.Elem, len(values)<<logBlowup), make([]field.Elem, len(values)<<logBlowup)
				ExtendTo(f, each, want, values, width, log, logBlowup, in, from, shift)
				copy(got, values)
				if Extend(f, threads(1), got, width, log, logBlowup, in, from, shift); !slices.Equal(got, want) {
					t.Errorf("2^%d×%d by 2^%d, order %d: Extend differs", log, width, logBlowup, in)
				}
				cosets := slices.Collect(slices.Chunk(got, len(values)))
				cosets[rng.IntN(len(cosets))] = nil
				for _, c := range cosets {
					clear(c)
				}
				if ExtendCosets(f, threads(1), cosets, values, width, log, in, from, shift); !slices.Equal(got, want) {
					t.Errorf("2^%d×%d by 2^%d, order %d: ExtendCosets differs", log, width, logBlowup, in)
				}
			}
		}
	})
}
