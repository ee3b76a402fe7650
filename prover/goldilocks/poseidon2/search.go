package poseidon2

import (
	"slices"

	"rpp-node/prover/goldilocks/field"
)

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
func (s *Search) First(from, to uint64) (witness uint64, found bool) {
	p, drawn := s.perm, s.perm.width-capacity-1
	done := p.inBatches(max(from, to)-from, func(l lanes, first uint64) bool {
		words := l.words[:l.count]
		for j := range words {
			words[j] = field.Elem(from + first + uint64(j))
		}
		for i := range p.width {
			if i == s.at {
				l.load(i, words, 1)
			} else {
				l.load(i, s.state[i:], 0)
			}
		}
		l.permute()
		l.store(drawn, words, 1)
		if j := slices.IndexFunc(words, s.accepts); j >= 0 {
			witness, found = from+first+uint64(j), true
		}
		return !found
	})
	for x := from + done; x < to && !found; x += 2 {
		states := twoStates{s.state, s.state}
		states[0][s.at], states[1][s.at] = field.Elem(x), field.Elem(min(x+1, to-1))
		p.permuteTwo(&states)
		for j := range states {
			if s.accepts(states[j][drawn]) {
				return x + uint64(j), true
			}
		}
	}
	return witness, found
}

func (s *Search) accepts(drawn field.Elem) bool { return drawn&s.mask == 0 }
