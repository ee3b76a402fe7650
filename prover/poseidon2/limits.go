//width:any

package poseidon2

import "errors"

// ErrConstants reports round constants that do not define a supported permutation.
var ErrConstants = errors.New("poseidon2: invalid round constants")

// The limits on the number of rounds that FromConstants accepts.
const (
	// MaxFullRounds counts the full rounds before and after the partial rounds together.
	MaxFullRounds = 32
	// MaxPartialRounds counts the rounds that have a single S-box.
	MaxPartialRounds = 256
)
