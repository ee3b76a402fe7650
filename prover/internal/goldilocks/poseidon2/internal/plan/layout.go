// Package plan defines what the vector kernels of package poseidon2 share with their generator: the layout
// of a batch of states, and the steps that permute it.
//
// An element is a + b·φ, where φ = 2^32 and φ² = φ - 1. The limbs a and b are signed integers. Each is
// held in a double, divided by φ, so that rounding to an integer finds its carry. Sums of limbs are exact
// up to 53 bits, so the linear layers need no reduction. The generator proves that no step loses a bit.
package plan

const (
	// Lanes is the largest number of states in a batch.
	Lanes = 128
	// Granule is the number of states that a kernel may take at a time. It divides Lanes.
	Granule = 16
	// MaxWidth is the number of rows of a batch.
	MaxWidth = 12
)

// A Row holds one element of all states: first the limbs a, then the limbs b.
type Row [2][Lanes]float64

// Diagonals holds, for each width, the diagonal that the internal matrix adds to a matrix of ones.
var Diagonals = map[int][]float64{
	8:  {-2, 1, 2, 1. / 2, 3, -1. / 2, -3, -4},
	12: {-2, 1, 2, 1. / 2, 3, 4, -1. / 2, -3, -4, 1. / 4, -1. / 4, 1. / 8},
}
