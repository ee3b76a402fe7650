//width:both

package ntt

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

// TestBlocksEqualPanels compares both ways to extend: in either order, in place and beside the values,
// with and without a blow-up, and with a coset left out or given.
func TestBlocksEqualPanels(t *testing.T) {
	everySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(5, 1))
		shapes := []struct{ width, log int }{{5, 10}, {37, 10}, {16, 11}, {24, 12}, {1, 14}, {1, 15}}
		for i := range 3 * 2 * 2 * 2 {
			f := fields[rng.IntN(len(fields))]
			logBlowup, in, inPlace, given := i%3, Order(i/3%2), i/6%2 == 1, i/12 == 1
			shape := shapes[(i+i/6)%len(shapes)]
			width, log := shape.width, shape.log
			from, shift := unit(rng, f), unit(rng, f)
			if given {
				from = f.Mul(shift, f.Exp(f.Root(log+logBlowup), rng.Uint64N(1<<logBlowup)))
			}
			values := awkward(rng, f, width<<log)
			want := make([]field.Elem, len(values)<<logBlowup)
			ExtendTo(f, each, want, values, width, log, logBlowup, in, from, shift)

			all, got := guarded(make([]field.Elem, len(want)))
			source := slices.Clone(values)
			if inPlace {
				source = got[:copy(got, values)]
			}
			cosets := Cosets(got, width, log, logBlowup)
			if logBlowup == 2 {
				cosets[2] = nil
				clear(Cosets(want, width, log, logBlowup)[2])
			}
			ExtendInBlocks(f, each, cosets, source, width, log, in, from, shift)
			if checkGuards(t, all); !slices.Equal(got, want) || !inPlace && !slices.Equal(source, values) {
				t.Errorf("%s 2^%d×%d by 2^%d, order %d, in place %v, given %v: the rows differ", f.Name(), log, width, logBlowup, in, inPlace, given)
			}
		}
	})
}
