package poseidon2

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
)

// limbs is an element as the vector kernels hold it.
type limbs [2]float64

// A step is a plan.Step with its constant.
type step struct {
	constant limbs
	kernel   plan.Kernel
	row      uint8
}

// planSteps returns the steps with which the vector kernels compute the permutation.
//
// plan.Internal adds its constant to all rows, although only the first row needs it. The surplus of the other rows is the same
// for all states, so later constants subtract it.
func (p *Perm) planSteps() (steps []step) {
	constants := p.flat
	surplus := make([]field.Elem, p.width)
	for _, s := range plan.Steps(p.width, p.FullRoundsHalf(), p.PartialRounds()) {
		var c field.Elem
		switch s.Kernel {
		case plan.SBox:
			c = p.f.Sub(constants[0], surplus[s.Row])
			surplus[s.Row] = 0
			constants = constants[1:]
		case plan.Internal:
			c = constants[0]
			for row := 1; row < p.width; row++ {
				c = p.f.Sub(c, surplus[row])
				surplus[row] = p.f.Add(p.f.Mul(p.diagonal[row], surplus[row]), constants[0])
			}
			constants = constants[1:]
		default:
		}
		steps = append(steps, step{limbs{float64(uint32(c)) * 0x1p-32, float64(c>>32) * 0x1p-32}, s.Kernel, uint8(s.Row)})
	}
	return steps
}
