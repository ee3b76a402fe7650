package challenger

import (
	"errors"
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// A GPU must not take the puzzle of another hash for that of Keccak-256.
func TestPuzzleStateNeedsASponge(t *testing.T) {
	for _, k := range []merkle.Kind{merkle.SHA256, merkle.BLAKE3} {
		if _, _, err := New(k, field.KoalaBear4).Puzzle().State(k, field.KoalaBear); !errors.Is(err, ErrPuzzle) {
			t.Errorf("%s: %v, want ErrPuzzle", k, err)
		}
	}
}
