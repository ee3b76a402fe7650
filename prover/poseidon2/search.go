//width:31

package poseidon2

import (
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2/internal/plan"
)

// Search looks for proofs of work: integers that, put as an element of the field into one
// place of a state, give a permuted state whose last element of the rate (the one before the
// last 8) ends with some zero bits. It is for one goroutine.
type Search struct {
	perm   *Perm
	at     int
	mask   uint32
	state  []field.Elem
	states *successive // nil where there is no kernel for it
}

// NewSearch begins a search for n bits with a state, which it copies.
func (p *Perm) NewSearch(state []field.Elem, at, n int) *Search {
	if len(state) != p.width {
		panic("poseidon2: the state's length is not the permutation's width")
	}
	s := &Search{perm: p, at: at, mask: 1<<n - 1, state: append([]field.Elem(nil), state...)}
	if p.kernels.draws(p) {
		s.states = newSuccessive(p, s.state, at)
	}
	return s
}

// First returns the smallest witness in [from, to), all of them elements of the field.
func (s *Search) First(from, to uint64) (uint64, bool) {
	if s.states == nil {
		return s.firstAlone(from, to)
	}
	for x := from; x < to; x += Lanes {
		if l := firstZero(s.states.draw(x), s.mask); l < Lanes && x+uint64(l) < to {
			return x + uint64(l), true
		}
	}
	return 0, false
}

// firstAlone is First by permuting whole states.
func (s *Search) firstAlone(from, to uint64) (uint64, bool) {
	p := s.perm
	tried, buffer := getStates()
	defer buffer.Put()
	drawn := tried.elem(p.width - plan.Capacity - 1)
	for x := from; x < to; x += Lanes {
		for i, v := range s.state {
			for l := range tried.elem(i) {
				tried.elem(i)[l] = uint32(v)
			}
		}
		for l := range tried.elem(s.at) {
			tried.elem(s.at)[l] = uint32(p.f.FromUint(x + uint64(l)))
		}
		p.permute(tried, Lanes, everything)
		for l, v := range drawn {
			drawn[l] = p.f.Uint(field.Elem(v))
		}
		if l := firstZero(drawn, s.mask); l < Lanes && x+uint64(l) < to {
			return x + uint64(l), true
		}
	}
	return 0, false
}

// firstZero is the first lane that has no bit of the mask, or Lanes.
func firstZero(v *[Lanes]uint32, mask uint32) int {
	for l, v := range v {
		if v&mask == 0 {
			return l
		}
	}
	return Lanes
}
