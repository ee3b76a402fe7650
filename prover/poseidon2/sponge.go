package poseidon2

import (
	"slices"

	"rpp-node/prover/field"
)

// Sponge hashes input into dst: the state starts at zero, each block of up to rate
// elements overwrites the state's first elements (a short last block leaves the others
// as they were), and dst receives the state's first elements at the end. There is no
// padding: an input whose length is a multiple of rate adds no block, and an empty one
// gives zeros, so a caller's inputs have a length that it knows. rate and len(dst) are
// at most Width. input may overlap dst.
func (p *Perm) Sponge(dst, input []field.Elem, rate int) {
	var buf [MaxWidth]field.Elem
	state := buf[:p.width:p.width] // a larger rate or output than the width panics
	for len(input) > 0 {
		n := copy(state[:rate], input)
		input = input[n:]
		p.Permute(state)
	}
	copy(dst, state[:len(dst)])
}

// Segment is a part of many rows: of row i, Values[i·Stride : i·Stride + Width].
type Segment struct {
	Values        []field.Elem
	Width, Stride int
}

// row panics if the row is not within the values.
func (s *Segment) row(i int) []field.Elem { return slices.Clip(s.Values)[i*s.Stride:][:s.Width] }

// spongeEach hashes rows from to to one by one.
func (p *Perm) spongeEach(dst []field.Elem, rate int, segments []Segment, from, to int) {
	var buf [MaxWidth]field.Elem
	for i := from; i < to; i++ {
		clear(buf[:])
		state, at := buf[:p.width], 0
		for k := range segments {
			for part := segments[k].row(i); len(part) > 0; {
				n := copy(state[at:rate], part)
				part = part[n:]
				if at += n; at == rate {
					p.Permute(state)
					at = 0
				}
			}
		}
		if at > 0 {
			p.Permute(state)
		}
		copy(dst[i*DigestLen:][:DigestLen], state)
	}
}
