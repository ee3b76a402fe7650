package poseidon2

import "rpp-node/prover/internal/goldilocks/field"

// Search looks for proofs of work: integers that, put as an element of the field into one
// place of a state, give a permuted state whose last element of the rate (the one before the
// last 4) ends with some zero bits. It is for one goroutine.
type Search struct {
	perm  *Perm
	at    int
	mask  field.Elem
	state [MaxWidth]field.Elem
}

// NewSearch begins a search for n bits with a state, which it copies.
func (p *Perm) NewSearch(state []field.Elem, at, n int) *Search {
	if len(state) != p.width {
		panic("poseidon2: the state's length is not the permutation's width")
	}
	s := &Search{perm: p, at: at, mask: 1<<n - 1}
	copy(s.state[:], state)
	return s
}

// First returns the smallest witness in [from, to), all of them elements of the field.
func (s *Search) First(from, to uint64) (uint64, bool) {
	p := s.perm
	for x := from; x < to; x++ {
		state := s.state
		state[s.at] = field.Elem(x)
		p.Permute(state[:p.width])
		if state[p.width-capacity-1]&s.mask == 0 {
			return x, true
		}
	}
	return 0, false
}
