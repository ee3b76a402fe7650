package circuittest

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Place is a constraint or an interaction of a circuit, by table and number.
type Place struct{ Table, Number int }

// Findings are everything that is wrong with traces.
type Findings struct {
	Broken     map[Place]int     // constraints, with the first row on which each fails
	Unbalanced map[string]excess // buses
}

// excess is how often each message was sent more than received, modulo p, never 0.
type excess map[string]field.Elem

func (x excess) add(f *field.Field, message []byte, count field.Elem) {
	if sum := f.Add(x[string(message)], count); sum != 0 {
		x[string(message)] = sum
	} else {
		delete(x, string(message))
	}
}

// Inspect evaluates every constraint on every row and counts every message, as air.Check
// does, and goes on after the first fault. The traces must have passed CheckShape.
func Inspect(c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem) *Findings {
	x := &Findings{Broken: map[Place]int{}, Unbalanced: map[string]excess{}}
	for i := range c.Tables {
		t := &c.Tables[i]
		buses := make([]excess, len(t.Lookups))
		for l := range t.Lookups {
			name := busOf(t, l)
			if x.Unbalanced[name] == nil {
				x.Unbalanced[name] = excess{}
			}
			buses[l] = x.Unbalanced[name]
		}
		var message []byte
		eachBlock(c.Field, t, traces[i], publics[i], func(e *evaluator, from, n int) {
			for k, values := range e.broken {
				if r := slices.IndexFunc(values[:n], func(v field.Elem) bool { return v != 0 }); r >= 0 {
					if _, known := x.Broken[Place{i, k}]; !known {
						x.Broken[Place{i, k}] = from + r
					}
				}
			}
			for l := range t.Lookups {
				for m := range t.Lookups[l].Tuples {
					tuple := &t.Lookups[l].Tuples[m]
					for r := range n {
						if count := e.count(&t.Lookups[l], tuple, r); count != 0 {
							message = e.fields(message[:0], tuple, r)
							buses[l].add(c.Field, message, count)
						}
					}
				}
			}
		})
	}
	for name, x2 := range x.Unbalanced {
		if len(x2) == 0 {
			delete(x.Unbalanced, name)
		}
	}
	return x
}

// messages are those of one interaction.
func messages(c *air.Circuit, at Place, trace matrix.Matrix, publics []field.Elem) excess {
	t := &c.Tables[at.Table]
	l := &t.Lookups[at.Number]
	all := excess{}
	var message []byte
	eachBlock(c.Field, t, trace, publics, func(e *evaluator, _, n int) {
		for m := range l.Tuples {
			for r := range n {
				if count := e.count(l, &l.Tuples[m], r); count != 0 {
					message = e.fields(message[:0], &l.Tuples[m], r)
					all.add(c.Field, message, count)
				}
			}
		}
	})
	return all
}
