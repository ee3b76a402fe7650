package plan

import "math"

// A Kernel is an operation on all states of a batch.
type Kernel uint8

// The kernels.
const (
	// Carry reduces both limbs of a row to about ±2^31.
	Carry Kernel = iota
	// Settle turns limbs that have a fractional part into integers. The internal matrix divides some
	// elements by powers of two, and their limbs keep the fraction for several rounds.
	Settle
	// SBox adds a round constant to a row, and raises it to the seventh power.
	SBox
	// External multiplies the states by the external matrix.
	External
	// Internal multiplies the states by the internal matrix, and adds a constant to all rows. It then raises the first
	// row to the seventh power, as the next round requires.
	Internal
	// Kernels is the number of kernels.
	Kernels
)

// A Step is one call of a kernel. Each SBox and each Internal takes the next round constant.
type Step struct {
	Kernel Kernel
	Row    int
}

// Steps returns the steps of a permutation with the given numbers of full rounds on each side and of
// partial rounds.
func Steps(width, full, partial int) []Step {
	s := schedule{width: width}
	s.add(External, 0)
	for round := range 2 * full {
		s.add(SBox, 0)
		if round == full {
			s.partialRounds(partial)
		}
		for row := 1; row < width; row++ {
			s.add(SBox, row)
		}
		s.add(External, 0)
	}
	return s.steps
}

type schedule struct {
	width int
	steps []Step
}

func (s *schedule) add(k Kernel, row int) { s.steps = append(s.steps, Step{k, row}) }

// These figures decide when an element of the partial rounds is carried or settled. They need not be exact,
// because the generator checks the resulting steps.
const (
	firstBound = 1 << 13 // of a limb after a full round
	sumBound   = 1 << 9  // of a limb of the sum that Internal adds
	maxBound   = 1 << 19
	maxDivisor = 1 << 10
)

// partialRounds begins after the S-box of the first partial round, and ends with the first S-box of the next full round.
func (s *schedule) partialRounds(n int) {
	var bound, divisor [MaxWidth]float64
	for row := range s.width {
		bound[row], divisor[row] = firstBound, 1
	}
	for round := range n {
		last := round == n-1
		s.add(Internal, 0)
		for row := 1; row < s.width; row++ {
			d := math.Abs(Diagonals[s.width][row])
			bound[row], divisor[row] = d*bound[row]+sumBound, divisor[row]/min(d, 1)
			switch {
			case divisor[row]/d > maxDivisor || last && d < 1:
				s.add(Settle, row)
				divisor[row] = 1
			case d*bound[row] > maxBound && !last:
				s.add(Carry, row)
				bound[row] = 1
			}
		}
	}
}
