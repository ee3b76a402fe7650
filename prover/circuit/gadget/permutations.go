package gadget

import (
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/recipe"
	"rpp-node/prover/matrix"
)

// A question is what a row of P2 is made from: the input, and how often the row answers on
// each bus.
const (
	questionCount = StateLen
	questionFull  = questionCount + 1
	questionWidth = questionFull + 1
)

// Permutations records the questions that the rows of other tables ask of P2, and makes
// its trace: rows in the order of the first question, so that the trace is a function of
// the witness.
//
// Record and RecordFull are for callers that know the answer, as those do that compute many at
// a time.
type Permutations struct {
	questions []field.Elem
	index     questionIndex
}

// NewPermutations starts a record.
func NewPermutations() *Permutations {
	return &Permutations{}
}

// Count is the number of different permutations asked for: the rows that P2 needs.
func (p *Permutations) Count() int { return len(p.questions) / questionWidth }

// Expect makes room for so many different permutations. Nothing may have been asked before.
func (p *Permutations) Expect(n int) {
	p.questions = make([]field.Elem, 0, n*questionWidth)
	p.index = newQuestionIndex(n)
}

// record counts a question in one of the counts.
func (p *Permutations) record(in *State, count int) {
	at := p.index.place(p.questions, in)
	if at == len(p.questions) {
		p.questions = append(append(p.questions, in[:]...), 0, 0)
	}
	answers := &p.questions[at+count]
	*answers = Field.Add(*answers, Field.One())
}

// Record records a question on perm.
func (p *Permutations) Record(in State) { p.record(&in, questionCount) }

// RecordFull records a question on perm_full.
func (p *Permutations) RecordFull(in State) { p.record(&in, questionFull) }

// RecordNode is Record for an inner node.
func (p *Permutations) RecordNode(left, right Digest) { p.Record(join(left, right)) }

// RecordHashOfBlock is Record for a message of one whole block.
func (p *Permutations) RecordHashOfBlock(d Domain, block Digest) {
	p.Record(join(block, d.Capacity(Rate)))
}

// Ask is Record, and returns the answer.
func (p *Permutations) Ask(in State) Digest {
	p.Record(in)
	out := Permute(in)
	return out.digest()
}

// AskNode is Ask for an inner node.
func (p *Permutations) AskNode(left, right Digest) Digest { return p.Ask(join(left, right)) }

// AskHashOfBlock is Ask for a message of one whole block.
func (p *Permutations) AskHashOfBlock(d Domain, block Digest) Digest {
	return p.Ask(join(block, d.Capacity(Rate)))
}

// AskFull is RecordFull, and returns the answer.
func (p *Permutations) AskFull(in State) State {
	p.RecordFull(in)
	return Permute(in)
}

// Trace is P2's trace of 2^logHeight rows. Padding rows permute zeros and answer
// nothing.
func (p *Permutations) Trace(logHeight int) (matrix.Matrix, error) {
	height := 1 << logHeight
	if p.Count() > height {
		return matrix.Matrix{}, fmt.Errorf("p2: %d permutations do not fit 2^%d rows; use a larger variant", p.Count(), logHeight)
	}
	m := matrix.Get(height, p2Width)
	recipe.Recipe{Kernel: p2Rows, Records: p.questions}.Make(m)
	return m, nil
}
