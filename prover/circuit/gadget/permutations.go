package gadget

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/native"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// A question is what a row of P2 is made from.
type question struct {
	in      State
	answers [2]field.Elem // how often the row answers on perm and on perm_full
}

// Questions are kept in lists of at most listLen. A list is the unit of work when they are merged.
const listLen = 1 << 11

// Permutations records the questions that the rows of other tables ask of P2, and makes
// its trace: rows in the order of the first question, so that the trace is a function of
// the witness. The zero value is ready.
//
// Record and RecordFull are for callers that know the answer, as those do that compute many at
// a time.
type Permutations struct {
	// Tracer makes the trace of P2, and the traces of all gadgets that are given this recorder.
	Tracer Tracer

	lists    [][]question // in the order of the questions
	merged   bool         // no two questions have the same input
	expected int          // the number of questions that have been announced but not yet allocated
}

// NewPermutations starts a record.
func NewPermutations() *Permutations {
	return &Permutations{}
}

// Count is the number of different permutations asked for: the rows that P2 needs.
func (p *Permutations) Count() int {
	p.merge()
	return p.questions()
}

// questions counts the entries of the lists.
func (p *Permutations) questions() (n int) {
	for _, list := range p.lists {
		n += len(list)
	}
	return n
}

// Expect says that so many questions will follow. It only saves time.
func (p *Permutations) Expect(n int) { p.expected = max(n, 0) }

// Join records the questions of another recorder, which must not be used again.
func (p *Permutations) Join(other *Permutations) {
	p.lists, p.merged = append(p.lists, other.lists...), false
}

// Chunks is Loop.Chunks for tasks that ask questions. Each task has a recorder of its own, and the result is
// the same as if the tasks had recorded in p one after another.
func (p *Permutations) Chunks(n, size int, do func(from, to int, own *Permutations)) {
	for _, own := range Collect(p.Tracer.Loop, n, size, func(from, to int) *Permutations {
		own := &Permutations{Tracer: p.Tracer}
		do(from, to, own)
		return own
	}) {
		p.Join(own)
	}
}

// record adds a question on one of the two buses.
func (p *Permutations) record(in *State, bus int) {
	if n := len(p.lists); n == 0 || len(p.lists[n-1]) == listLen {
		capacity := min(p.expected, listLen)
		p.lists, p.expected = append(p.lists, make([]question, 0, capacity)), p.expected-capacity
	}
	q := question{in: *in}
	q.answers[bus] = Field.One()
	last := &p.lists[len(p.lists)-1]
	*last, p.merged = append(*last, q), false
}

// Record records a question on perm.
func (p *Permutations) Record(in State) { p.record(&in, 0) }

// RecordFull records a question on perm_full.
func (p *Permutations) RecordFull(in State) { p.record(&in, 1) }

// RecordNode is Record for an inner node.
func (p *Permutations) RecordNode(left, right Digest) { p.Record(native.Join(left, right)) }

// RecordHashOfBlock is Record for a message of one whole block.
func (p *Permutations) RecordHashOfBlock(d Domain, block Digest) {
	p.Record(native.Join(block, d.Capacity(Rate)))
}

// Ask is Record, and returns the answer.
func (p *Permutations) Ask(in State) Digest {
	p.Record(in)
	out := Permute(in)
	return Digest(out[:DigestLen])
}

// AskNode is Ask for an inner node.
func (p *Permutations) AskNode(left, right Digest) Digest { return p.Ask(native.Join(left, right)) }

// AskHashOfBlock is Ask for a message of one whole block.
func (p *Permutations) AskHashOfBlock(d Domain, block Digest) Digest {
	return p.Ask(native.Join(block, d.Capacity(Rate)))
}

// AskFull is RecordFull, and returns the answer.
func (p *Permutations) AskFull(in State) State {
	p.RecordFull(in)
	return Permute(in)
}

// p2Together is the number of rows of P2 that one task writes.
const p2Together = 256

// Trace is P2's trace of 2^logHeight rows. Padding rows permute zeros and answer
// nothing.
func (p *Permutations) Trace(logHeight int) (matrix.Matrix, error) {
	height := 1 << logHeight
	if p.Count() > height {
		return matrix.Matrix{}, fmt.Errorf("p2: %d permutations do not fit 2^%d rows; use a larger variant", p.Count(), logHeight)
	}
	starts := make([]int, len(p.lists)+1) // the first row of each list
	for i, list := range p.lists {
		starts[i+1] = starts[i] + len(list)
	}
	return p.Tracer.PermutationTable(height, p2Width, p2Together, func(rows matrix.Matrix, first int) {
		list, _ := slices.BinarySearch(starts[1:], first)
		var padding question
		for i := range rows.Height() {
			for list < len(p.lists) && starts[list+1] <= first+i {
				list++
			}
			q, row := &padding, rows.Row(i)
			if list < len(p.lists) {
				q = &p.lists[list][first+i-starts[list]]
			}
			*(*State)(row) = q.in
			*(*[2]field.Elem)(row[len(row)-len(q.answers):]) = q.answers
		}
	}), nil
}
