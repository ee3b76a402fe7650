package check

import (
	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/aggregate/internal/program"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// transcript is the challenger.Transcript that records: the duplex sponge of width 24, over cells.
type transcript struct {
	b       *program.Builder
	state   program.State
	pending []program.Cell // observed, but not yet absorbed
	left    int            // elements of the rate that have not been sampled

	// indices holds the bits of each integer that SampleBits has drawn, the lowest first.
	indices [][]program.Value
}

// duplex overwrites the rate with the pending elements and zeros, if there are any, and permutes.
func (t *transcript) duplex() {
	n := len(t.pending)
	if n > 0 {
		t.state[0], t.state[1] = t.b.Gather(t.pending[:min(n, machine.BlockLen)]...), machine.Zero
	}
	if n > machine.BlockLen {
		t.state[1] = t.b.Gather(t.pending[machine.BlockLen:]...)
	}
	t.state, t.pending, t.left = t.b.Permute(t.state, n), nil, machine.Rate
}

func (t *transcript) observe(cells ...program.Cell) {
	for _, c := range cells {
		if t.pending, t.left = append(t.pending, c), 0; len(t.pending) == machine.Rate {
			t.duplex()
		}
	}
}

func (t *transcript) sample() program.Cell {
	if t.left == 0 {
		t.duplex()
	}
	t.left--
	return t.b.Split(t.state[t.left/machine.BlockLen])[t.left%machine.BlockLen]
}

func (t *transcript) sampleBits(n int) []program.Value {
	return t.b.Bits(program.Of(t.sample()), program.ElementBits)[:n]
}

func (t *transcript) Observe(_ string, names ...field.Elem) {
	for _, e := range names {
		t.observe(t.b.Store(elemValue(e)))
	}
}

func (t *transcript) ObserveExt(_ string, names ...field.E) {
	for _, v := range extValues(names) {
		t.observe(t.b.Split(t.b.Store(v))[:machine.Degree]...)
	}
}

func (t *transcript) ObserveCap(_ string, names []merkle.Digest) {
	for _, c := range digestCells(names) {
		t.observe(t.b.Split(c)...)
	}
}

func (t *transcript) SampleExt(string) field.E {
	var coefficients [machine.Degree]program.Cell
	for i := range coefficients {
		coefficients[i] = t.sample()
	}
	return extName(program.Of(t.b.Gather(coefficients[:]...)))
}

// SampleBits returns the place of the integer's bits in t.indices.
func (t *transcript) SampleBits(_ string, n int) int {
	t.indices = append(t.indices, t.sampleBits(n))
	return len(t.indices) - 1
}

// CheckWitness asserts that the witness is valid.
func (t *transcript) CheckWitness(label string, bits int, w field.Elem) bool {
	if bits == 0 {
		t.b.AssertZero(elemValue(w))
		return true
	}
	t.Observe(label, w)
	for _, bit := range t.sampleBits(bits) {
		t.b.AssertZero(bit)
	}
	return true
}

func (t *transcript) Grind(string, int, int) field.Elem { panic("check: a verifier does not grind") }
