//width:any

package mask

import (
	"fmt"
	"slices"
)

// SeedBytes is the length of a seed.
const SeedBytes = 32

// leastDistinctBytes is the number of different bytes that a seed needs. A random seed has fewer with a probability below 2^-120.
const leastDistinctBytes = 8

// ErrWeakSeed refuses a seed that is clearly not random. Anyone who guesses the seed can confirm a guess of the witness.
var ErrWeakSeed = fmt.Errorf("this seed has fewer than %d different bytes", leastDistinctBytes)

// CheckSeed returns ErrWeakSeed or nil. It cannot tell whether a seed that passes is secret.
func CheckSeed(seed *[SeedBytes]byte) error {
	sorted := *seed
	defer clear(sorted[:])
	slices.Sort(sorted[:])
	if len(slices.Compact(sorted[:])) < leastDistinctBytes {
		return ErrWeakSeed
	}
	return nil
}
