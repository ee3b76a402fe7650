package poseidon2

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

// kernelSets is empty, because the kernels permute at most two states at a time.
var kernelSets map[kernels.Set]map[int]*kernelSet

// permuteLazily is permutePortable on the fastest code.
func (p *Perm) permuteLazily(state []field.Elem) {
	switch {
	case kernels.Active() == kernels.Portable:
		p.permutePortable(state)
	case p.width == 8:
		permuteOne8NEON(&state[0], &p.negated[0], p.FullRoundsHalf(), p.PartialRounds())
	default:
		permuteOne12NEON(&state[0], &p.negated[0], p.FullRoundsHalf(), p.PartialRounds())
	}
}

// permuteTwo permutes both states.
func (p *Perm) permuteTwo(s *twoStates) {
	switch {
	case kernels.Active() == kernels.Portable:
		p.permuteEach(s)
	case p.width == 8:
		permuteTwo8NEON(s, &p.negated[0], p.FullRoundsHalf(), p.PartialRounds())
	default:
		permuteTwo12NEON(s, &p.negated[0], p.FullRoundsHalf(), p.PartialRounds())
	}
}

//go:noescape
func permuteTwo8NEON(states *twoStates, constants *field.Elem, full, partial int)

//go:noescape
func permuteTwo12NEON(states *twoStates, constants *field.Elem, full, partial int)

//go:noescape
func permuteOne8NEON(state, constants *field.Elem, full, partial int)

//go:noescape
func permuteOne12NEON(state, constants *field.Elem, full, partial int)
