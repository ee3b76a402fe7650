package xmss

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

var f = gadget.Field

func num(v int) field.Elem { return f.FromInt(int64(v)) }

// liar writes a trace of Chains, row by row. All of a row follows from the one before, as
// the table's rules have it, but for what the liar decides: the steps left, and whatever
// edit changes, from which the next rows follow in turn.
type liar struct {
	left func(run int) []int // the steps left on each row of a run
	end  func(left int) int  // whether a chain ends there
	edit func(at int, row []field.Elem)
}

// countdown are the rows of chains with so many steps.
func countdown(steps ...int) (left []int) {
	for _, s := range steps {
		for ; s >= 0; s-- {
			left = append(left, s)
		}
	}
	return left
}

// honestSteps makes Revealed steps in Chains chains, of all lengths.
func honestSteps() []int {
	steps := slices.Repeat([]int{1, 3, 0, 1, 0, 2}, signature.Chains/6) // 70
	steps[6], steps[11] = 0, 1
	return steps
}

func honest() liar {
	return liar{
		left: func(int) []int { return countdown(honestSteps()...) },
		end:  func(left int) int { return b2i(left == 0) },
		edit: func(int, []field.Elem) {},
	}
}

func b2i(b bool) int {
	if b {
		return 1
	}
	return 0
}

func mix(c, yes, no field.Elem) field.Elem { return f.Add(no, f.Mul(c, f.Sub(yes, no))) }

// carried is what a run hands on from row to row.
type carried struct {
	capacity, value gadget.Digest
	leaf, last      field.Elem
	words           [signature.Words]field.Elem
}

// begin is how run number i begins.
func begin(i int) carried {
	return carried{
		capacity: gadget.SignatureLeaf.Capacity(signature.Chains * gadget.DigestLen),
		leaf:     num(100 + i),
		last:     num(signature.Steps),
	}
}

// put writes the row that has these steps left and says so of its end.
func (c *carried) put(row []field.Elem, left, end int) {
	e, label := num(end), signature.Label(0, 0)
	label[signature.LabelLeaf], label[signature.LabelPosition] = c.leaf, f.Sub(c.last, num(left))
	beside, kept := row[gadget.DigestLen:gadget.StateLen], row[chainsKept:chainsEnd]
	for i := range beside {
		// capacity = mix(end, beside, kept), label = mix(end, kept, beside)
		if labelled := i == signature.LabelLeaf || i == signature.LabelPosition; labelled {
			other, det := f.Sub(f.One(), e), f.Sub(f.Add(e, e), f.One())
			beside[i] = f.Mul(f.Sub(f.Mul(e, c.capacity[i]), f.Mul(other, label[i])), f.Inv(det))
			kept[i] = f.Mul(f.Sub(f.Mul(e, label[i]), f.Mul(other, c.capacity[i])), f.Inv(det))
		} else if end == 1 {
			beside[i] = c.capacity[i]
		} else {
			beside[i] = label[i]
			kept[i] = f.Mul(f.Sub(c.capacity[i], f.Mul(e, label[i])), f.Inv(f.Sub(f.One(), e)))
		}
	}
	copy(row, c.value[:])
	copy(row[chainsWords:], c.words[:])
	row[chainsEnd], row[chainsLeft] = e, num(left)
}

// after is what a row hands on; the next chain's value is the liar's choice.
func after(row []field.Elem, fresh gadget.Digest) (c carried) {
	out := gadget.Permute(gadget.State(row[:gadget.StateLen]))
	end, beside, kept := row[chainsEnd], row[gadget.DigestLen:], row[chainsKept:]
	for i := range c.capacity {
		c.capacity[i] = mix(end, out[gadget.DigestLen+i], kept[i])
		c.value[i] = f.Add(row[i], out[i])
	}
	if end == f.One() {
		c.value = fresh
	}
	c.leaf = mix(end, kept[signature.LabelLeaf], beside[signature.LabelLeaf])
	last := f.Add(mix(end, kept[signature.LabelPosition], beside[signature.LabelPosition]), row[chainsLeft])
	c.last = f.Add(last, f.Mul(end, num(signature.Steps+1)))
	w := row[chainsWords:]
	c.words = [signature.Words]field.Elem{mix(end, f.Mul(num(4), w[1]), f.Add(w[0], f.One())), mix(end, w[2], w[1]), mix(end, w[3], w[2]), mix(end, w[0], w[3])}
	return c
}

// trace is a trace of two runs, each of which answers once.
func (l *liar) trace() matrix.Matrix {
	m := matrix.New(2*RunRows, chainsWidth)
	var c carried
	for run := range 2 {
		value := c.value
		c = begin(run)
		c.value = value
		for i, left := range l.left(run) {
			at := run*RunRows + i
			row := m.Row(at)
			c.put(row, left, l.end(left))
			if i == RunRows-1 && left == 0 {
				row[chainsCount] = f.One()
			}
			l.edit(at, row)
			c = after(row, gadget.Digest{num(at), num(7)})
		}
	}
	permutation.Fill(m, 0)
	return m
}

// asker asks Chains for what its rows say.
func asker() air.Table {
	const width = 1 + signature.Words + gadget.DigestLen
	b := air.NewBuilder(f, "asker", 1+width, 0)
	b.Send(busChains, b.Main(0), 1, gadget.Columns(b, 1, width)...)
	return b.Table()
}

// agree checks a trace against an asker that wants to know just what it offers, so that
// nothing but the table's own constraints can fail.
func agree(table air.Table, m matrix.Matrix) error {
	asked := matrix.New(m.Height()/RunRows, 2+signature.Words+gadget.DigestLen)
	for i := range asked.Height() {
		row, question := m.Row((i+1)*RunRows-1), asked.Row(i)
		w := row[chainsWords:]
		copy(question, []field.Elem{row[chainsCount], row[chainsKept+signature.LabelLeaf], w[1], w[2], w[3], w[0]})
		copy(question[2+signature.Words:], row[permutation.Width()-gadget.StateLen:])
	}
	c := &air.Circuit{Field: f, Tables: []air.Table{asker(), table}}
	if err := c.Validate(); err != nil {
		return err
	}
	return c.Check([]matrix.Matrix{asked, m}, make([][]field.Elem, 2))
}

// An honest liar writes what the recorder writes.
func TestChains(t *testing.T) {
	l := honest()
	m := l.trace()
	if err := agree(Chains(8), m); err != nil {
		t.Fatal(err)
	}
	var r Recorder
	for i := range 2 {
		this := signature.Signature{Leaf: uint32(100 + i)}
		var steps [signature.Chains]uint8
		at := i * RunRows
		for c, s := range honestSteps() {
			steps[c] = uint8(s)
			this.Values[c] = gadget.Digest(m.Row(at))
			at += s + 1
		}
		r.run(&this, steps, func(leaf gadget.Digest) {
			if want := this.LeafDigest(steps); leaf != want {
				t.Errorf("run %d: leaf %v, want %v", i, leaf, want)
			}
		})
	}
	want, err := r.Trace(8)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(m.Values, want.Values) {
		t.Error("another trace than the recorder's")
	}
	if _, err := r.Trace(7); err == nil {
		t.Error("two runs in 2^7 rows: no error")
	}
}

// Each lie breaks one rule, and all that follows from it is recomputed: without the one
// constraint that it breaks the table would accept it. Every constraint but the
// permutation's own has such a lie.
func TestChainsRefuses(t *testing.T) {
	table := Chains(8)
	b := air.NewBuilder(f, "permutation", chainsWidth, 0)
	permutation.Constrain(b, 0)
	own := len(b.Table().Constraints)
	killed := make([]bool, len(table.Constraints))

	steps := func(change func(steps []int)) func(l *liar) {
		return func(l *liar) {
			l.left = func(run int) []int {
				s := honestSteps()
				if run == 1 {
					change(s)
				}
				return countdown(s...)
			}
		}
	}
	add := func(at, column, v int) func(l *liar) {
		return func(l *liar) {
			l.edit = func(i int, row []field.Elem) {
				if i == at {
					row[column] = f.Add(row[column], num(v))
				}
			}
		}
	}
	short := func(int) []int {
		s := honestSteps()[1:]
		s[1], s[3] = 1, 1
		return countdown(s...)
	}
	type lie struct {
		name string
		tell func(l *liar)
	}
	// In the first run row 0 is a step, row 1 an end, rows 2 to 4 are steps.
	lies := []lie{
		{"a chain of four steps", steps(func(s []int) { s[1], s[5] = 4, 1 })},
		{"a chain of four steps, the first of which ends minus one chain", func(l *liar) {
			l.left = func(int) []int { return countdown(append([]int{0, 4, 0, 0, 0, 0}, honestSteps()[5:]...)...) }
			l.end = func(left int) int { return map[int]int{0: 1, 4: -1}[left] }
		}},
		{"a step left out", func(l *liar) {
			l.left = func(int) []int {
				left := countdown(honestSteps()...)
				return append(slices.Delete(left, 3, 4)[:RunRows-2:RunRows-2], 1, 0)
			}
		}},
		{"a run that stops before the end of a chain", func(l *liar) {
			l.left = func(run int) []int {
				s := honestSteps()
				if run == 0 {
					s[0] = 2
					return countdown(s...)[:RunRows]
				}
				s[0], s[2] = 0, 1
				return countdown(s...)
			}
		}},
		{"a run of 59 chains", func(l *liar) { l.left = short }},
		{"a run that begins with the second chain", func(l *liar) {
			l.left = short
			l.edit = func(at int, row []field.Elem) {
				if at%RunRows == 0 {
					row[gadget.DigestLen+signature.LabelPosition] = num(4)
				}
			}
		}},
		{"another leaf on the way", add(3, gadget.DigestLen+signature.LabelLeaf, 1)},
	}
	for i := range gadget.DigestLen {
		lies = append(lies,
			lie{fmt.Sprintf("a value that is not the step's result: element %d", i), add(3, i, 1)},
			lie{fmt.Sprintf("a capacity that is not carried: element %d", i), add(3, chainsKept+i, 1)},
			lie{fmt.Sprintf("a run that begins with a chosen capacity: element %d", i), add(RunRows, chainsKept+i, 1)})
		if i != signature.LabelLeaf && i != signature.LabelPosition {
			lies = append(lies, lie{fmt.Sprintf("a step of another domain: element %d", i), add(3, gadget.DigestLen+i, 1)})
		}
	}
	for i := range signature.Words {
		lies = append(lies, lie{fmt.Sprintf("a digit more: word %d", i), add(RunRows+5, chainsWords+i, 1)},
			lie{fmt.Sprintf("a run that begins with a word: word %d", i), add(RunRows, chainsWords+i, 1)})
	}
	for _, c := range lies {
		l := honest()
		c.tell(&l)
		m := l.trace()
		err := agree(table, m)
		var broken *air.ConstraintError
		if !errors.As(err, &broken) || broken.Table != "chains" || broken.Constraint < own {
			t.Errorf("%s: %v, want a failure of table chains' own constraints", c.name, err)
			continue
		}
		without := table
		without.Constraints = slices.Delete(slices.Clone(table.Constraints), broken.Constraint, broken.Constraint+1)
		if err := agree(without, m); err != nil {
			t.Errorf("%s: breaks two rules, constraint %d and then: %v", c.name, broken.Constraint-own, err)
		}
		killed[broken.Constraint] = true
	}
	for i := own; i < len(killed); i++ {
		if !killed[i] {
			t.Errorf("no lie breaks constraint %d alone", i-own)
		}
	}
}
