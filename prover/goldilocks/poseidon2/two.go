package poseidon2

import "rpp-node/prover/goldilocks/field"

// twoStates are permuted together where the vector kernels do not apply.
type twoStates [2][MaxWidth]field.Elem

// permuteEach is permuteTwo without a kernel of its own.
func (p *Perm) permuteEach(s *twoStates) {
	p.Permute(s[0][:p.width])
	p.Permute(s[1][:p.width])
}

// spongeTwo hashes a row and the next row.
func (p *Perm) spongeTwo(dst []field.Elem, rate int, segments []Segment, row int) {
	var states twoStates
	at := 0
	for k := range segments {
		second := segments[k].row(row + 1)
		for i, x := range segments[k].row(row) {
			states[0][at], states[1][at] = x, second[i]
			at++
			if at == rate {
				p.permuteTwo(&states)
				at = 0
			}
		}
	}
	if at > 0 {
		p.permuteTwo(&states)
	}
	for j := range states {
		copy(dst[(row+j)*DigestLen:][:DigestLen], states[j][:])
	}
}
