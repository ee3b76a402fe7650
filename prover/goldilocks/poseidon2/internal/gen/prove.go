package main

import (
	"fmt"

	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/internal/asm"
	"rpp-node/prover/poseidon2"
)

// atRest limits the limbs before a permutation and after each full round. Loaded elements are within it. A carry
// brings it to 2^31 + 2^15 as an integer, so that a + b·φ lies between -p and p, as the store kernel requires.
var atRest = limit{0x1p14, unit}

// memory holds the limits of the limbs of a batch.
type memory [2 * plan.MaxWidth]limit

// prove panics unless all instructions are exact, for all states, all round constants and all numbers
// of rounds that FromConstants accepts.
func prove(isa asm.ISA, width int, steps func(width, full, partial int) []plan.Step) {
	var passes []*pass
	for _, build := range kernelsOf(width) {
		passes = append(passes, newPass(isa, 0, build))
	}
	for partial := range poseidon2.MaxPartialRounds + 1 {
		// After every full round, the limits are raised to atRest. So a third round would repeat the second.
		for full := 1; full <= 2; full++ {
			var m memory
			for limb := range 2 * width {
				m[limb] = atRest
			}
			for i, s := range steps(width, full, partial) {
				m.run(passes[s.Kernel], s.Row)
				if s.Kernel == plan.External && i > 0 {
					m.rest(width)
				}
			}
		}
	}
}

// rest raises the limits of the state to atRest.
func (m *memory) rest(width int) {
	for limb, l := range m[:2*width] {
		if l.bound > atRest.bound || l.grain < atRest.grain {
			panic(fmt.Sprintf("a full round ends with a multiple of %x up to %x", l.grain, l.bound))
		}
		m[limb] = atRest
	}
}

// run follows the limits through a pass.
func (m *memory) run(p *pass, first int) {
	cell := func(at place) *limit {
		if at.base == constant {
			return &limit{1, unit}
		}
		return &m[2*first+at.limb]
	}
	for _, v := range p.values {
		switch v.op {
		case opLiteral:
		case opLoad:
			v.limit = *cell(v.at)
		case opStore:
			*cell(v.at) = v.in[0].limit
		default:
			v.limit = v.derive()
		}
	}
}
