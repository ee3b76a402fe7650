package plan

const (
	// Lanes is the largest number of states in a batch.
	Lanes = 128
	// Granule is the number of states that a kernel may take at a time. It divides Lanes.
	Granule = 16
	// MaxWidth is the number of rows of a batch.
	MaxWidth = 12
	// LimbLen is the distance between limbs. Its padding keeps them from being multiples of 4 KiB apart, because
	// a load from one limb would then wait for a store to another.
	LimbLen = Lanes + 8
	// ScratchBytes is the size of the memory for the values that do not fit into a kernel's registers.
	ScratchBytes = 2048
)

// A Row holds one element of all states: first the limbs a, then the limbs b.
type Row [2][LimbLen]float64

// Scratch is a kernel's own memory.
type Scratch [ScratchBytes]byte

// Diagonals holds, for each width, the diagonal that the internal matrix adds to a matrix of ones.
var Diagonals = map[int][]float64{
	8:  {-2, 1, 2, 1. / 2, 3, -1. / 2, -3, -4},
	12: {-2, 1, 2, 1. / 2, 3, 4, -1. / 2, -3, -4, 1. / 4, -1. / 4, 1. / 8},
}
