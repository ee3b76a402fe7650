package circuittest

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/zeebo/blake3"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Mutant is a circuit that lacks one thing: a constraint, or what one interaction binds.
// Such an interaction sends as many messages as before, and whatever messages it likes.
// (Without it altogether, what it was to match would be left over, and nothing at all
// could be proven.)
type Mutant struct {
	Place
	Interaction bool
}

// Mutants lists what can be left out of a circuit.
func Mutants(c *air.Circuit) []Mutant {
	var all []Mutant
	for i := range c.Tables {
		for k := range c.Tables[i].Constraints {
			all = append(all, Mutant{Place{i, k}, false})
		}
		for k := range c.Tables[i].Lookups {
			all = append(all, Mutant{Place{i, k}, true})
		}
	}
	return all
}

// Describe names the mutant: numbers are places in the order in which the table asserts
// and sends.
func (m Mutant) Describe(c *air.Circuit) string {
	t := &c.Tables[m.Table]
	if m.Interaction {
		return fmt.Sprintf("table %s without interaction %d, on bus %s", t.Name, m.Number, busOf(t, m.Number))
	}
	return fmt.Sprintf("table %s without constraint %d", t.Name, m.Number)
}

// Key names what the mutant lacks by what it says, not by where it stands: variants of a
// family, and families that share a table, give the same thing the same key.
func (m Mutant) Key(c *air.Circuit) string {
	t := &c.Tables[m.Table]
	h := &bytes.Buffer{}
	number := map[air.NodeID]int32{}
	var write func(id air.NodeID) int32
	write = func(id air.NodeID) int32 {
		if n, ok := number[id]; ok {
			return n
		}
		n := t.Nodes[id]
		switch n.Op {
		case air.OpAdd, air.OpSub, air.OpMul:
			n.A, n.B = write(air.NodeID(n.A)), write(air.NodeID(n.B))
		case air.OpNeg:
			n.A = write(air.NodeID(n.A))
		}
		h.Write(appendNode(h.AvailableBuffer(), n))
		number[id] = int32(len(number))
		return number[id]
	}
	if m.Interaction {
		l := &t.Lookups[m.Number]
		fmt.Fprintln(h, l.Kind, l.Bus)
		for _, tuple := range l.Tuples {
			fmt.Fprintln(h, write(tuple.Count))
			for _, id := range tuple.Fields {
				fmt.Fprintln(h, write(id))
			}
		}
	} else {
		fmt.Fprintln(h, write(t.Constraints[m.Number]))
	}
	digest := blake3.Sum256(h.Bytes())
	return fmt.Sprintf("%s %x", t.Name, digest[:8])
}

// appendNode appends the line that fmt.Println prints for a node, without the cost of reflection.
func appendNode(b []byte, n air.Node) []byte {
	b = append(b, '{')
	for _, v := range [...]int64{int64(n.Op), int64(n.A), int64(n.B), int64(n.Value)} {
		b = append(strconv.AppendInt(b, v, 10), ' ')
	}
	return append(b[:len(b)-1], '}', '\n')
}

// Kills lists the mutants that accept what the circuit refuses: those that lack the one
// thing by which these traces fail.
func Kills(c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem) []Mutant {
	x := Inspect(c, traces, publics)
	if len(x.Broken) == 1 && len(x.Unbalanced) == 0 {
		for at := range x.Broken {
			return []Mutant{{at, false}}
		}
	}
	if len(x.Broken) > 0 || len(x.Unbalanced) != 1 {
		return nil
	}
	var killed []Mutant
	for bus, wrong := range x.Unbalanced {
		answered := answers(c, bus)
		for i := range c.Tables {
			for k := range c.Tables[i].Lookups {
				at := Place{i, k}
				if busOf(&c.Tables[i], k) != bus {
					continue
				}
				if explains(c, at, wrong, messages(c, at, traces[i], publics[i]), traces[i].Height(), answered) {
					killed = append(killed, Mutant{at, true})
				}
			}
		}
	}
	return killed
}

// answers reports whether a bus has a table of answers, whose counts follow the questions.
func answers(c *air.Circuit, bus string) bool {
	for i := range c.Tables {
		for k, l := range c.Tables[i].Lookups {
			if l.Tuples[0].Weight == 0 && busOf(&c.Tables[i], k) == bus {
				return true
			}
		}
	}
	return false
}

// explains reports whether a bus is balanced once an interaction may send other messages
// than it did. wrong is the bus's excess, sent what the interaction has sent.
func explains(c *air.Circuit, at Place, wrong, sent excess, height int, answered bool) bool {
	f := c.Field
	rest := excess{}
	for m, n := range wrong {
		rest.add(f, []byte(m), n)
	}
	for m, n := range sent {
		rest.add(f, []byte(m), f.Neg(n))
	}
	if c.Tables[at.Table].Lookups[at.Number].Tuples[0].Weight == 0 {
		return len(rest) <= height // an answer's count is free as well
	}
	// Questions and messages count for one each, all with the same sign.
	total, sign := 0, 0
	for _, n := range sent {
		s := signed(f, n)
		total += s
		sign = max(-1, min(1, s))
	}
	missing := 0
	for _, n := range rest {
		s := -signed(f, n)
		if s*sign < 0 {
			return false
		}
		missing += s
	}
	// Where there are answers, what is left over can repeat any question.
	return missing == total || answered && missing*sign <= total*sign
}

// signed is a count as a number around 0.
func signed(f *field.Field, n field.Elem) int {
	v := int(f.Uint(n))
	if v > int(f.Modulus())/2 {
		v -= int(f.Modulus())
	}
	return v
}
