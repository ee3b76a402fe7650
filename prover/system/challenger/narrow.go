//width:31

package challenger

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// Solve returns the smallest witness in [from, to), as an integer, or to if there is none.
func (p Puzzle) Solve(k merkle.Kind, f *field.Field, bits int, from, to uint32, workers int) (uint32, error) {
	if bits > MaxPoWBits {
		return 0, ErrPuzzle
	}
	return Config{Kind: KindOf(k)}.Solve(p, f, bits, from, to, workers)
}
