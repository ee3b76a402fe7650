//width:31

package poseidon2

import (
	"rpp-node/prover/field"
	"rpp-node/prover/platform/scratch"
	"rpp-node/prover/poseidon2/internal/plan"
)

// Lanes is how many states a kernel permutes at a time.
const Lanes = plan.Lanes

// states are Lanes states side by side: element i of state j is word i·Lanes + j. Behind
// them lies the kernels' scratch. They are made on cache lines, in which the kernels load
// and store.
type states [plan.BufferBytes / 4]uint32

var pool scratch.Pool

// getStates returns states with unspecified contents, and their buffer, which the caller puts back.
func getStates() (*states, *scratch.Buffer) {
	b := pool.Get(plan.BufferBytes)
	return (*states)(scratch.Slice[uint32](b)), b
}

// elem is element i of all states.
func (s *states) elem(i int) *[Lanes]uint32 { return (*[Lanes]uint32)(s[i*Lanes:]) }

// wanted says which elements of permuted states are. The others may be anything.
type wanted uint64

const (
	everything   wanted = plan.Everything
	capacityOnly wanted = plan.CapacityOnly
)

// permute permutes the first count states. It may permute others too.
func (p *Perm) permute(s *states, count int, w wanted) {
	if p.kernels.permute(s, p, count, w) {
		return
	}
	var state [MaxWidth]field.Elem
	for j := range count {
		for i := range p.width {
			state[i] = field.Elem(s.elem(i)[j])
		}
		p.Permute(state[:p.width])
		for i := range p.width {
			s.elem(i)[j] = uint32(state[i])
		}
	}
}

// fewLanes is how many states a kernel for few of them permutes.
const fewLanes = Lanes / 2

// PermuteOne is Permute by the fastest way to permute a single state.
func (p *Perm) PermuteOne(state []field.Elem) {
	if len(state) != p.width {
		panic("poseidon2: the state's length is not the permutation's width")
	}
	if !p.kernels.usable() {
		p.Permute(state)
		return
	}
	s, buffer := getStates()
	for i, v := range state {
		s.elem(i)[0] = uint32(v)
	}
	if p.kernels.hasFew() {
		p.kernels.permuteFew(s, p)
	} else {
		p.permute(s, 1, everything)
	}
	for i := range state {
		state[i] = field.Elem(s.elem(i)[0])
	}
	buffer.Put()
}

// PermuteLanes permutes Lanes states, given side by side: element i of state j is
// elems[i·Lanes + j].
func (p *Perm) PermuteLanes(elems []field.Elem) {
	if len(elems) != p.width*Lanes {
		panic("poseidon2: the length of the states is not the width times the number of lanes")
	}
	s, buffer := getStates()
	w := field.Words(elems)
	copy(s[:], w)
	p.permute(s, Lanes, everything)
	copy(w, s[:])
	buffer.Put()
}
