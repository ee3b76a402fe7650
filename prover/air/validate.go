package air

import (
	"fmt"
	"math/bits"

	"rpp-node/prover/field"
)

// maxHintDegree is the largest degree hint of a table.
const maxHintDegree = 1 << 10

func bad(format string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrCircuit, fmt.Sprintf(format, a...))
}

// Validate checks everything that the readers of a circuit rely on. It is the only guard
// between a file and them.
func (c *Circuit) Validate() error {
	if c.Field == nil {
		return bad("field: missing")
	}
	limits := c.limits()
	if n := len(c.Tables); n == 0 || n > limits.Tables {
		return bad("tables: %d, want 1 to %d", n, limits.Tables)
	}
	busWidth := map[string]int{}
	for i := range c.Tables {
		if err := c.Tables[i].validate(&limits, c.Field.Modulus(), busWidth); err != nil {
			return fmt.Errorf("%w (table %d, %q)", err, i, c.Tables[i].Name)
		}
	}
	return nil
}

// Must returns c, which a program has made from its own constants. It panics if c is not
// valid.
func Must(c *Circuit) *Circuit {
	if err := c.Validate(); err != nil {
		panic(err)
	}
	return c
}

func (t *Table) validate(limits *Limits, p field.Word, busWidth map[string]int) error {
	switch {
	case t.Width < 1 || t.Width > limits.Width:
		return bad("width: %d, want 1 to %d", t.Width, limits.Width)
	case t.Publics < 0 || t.Publics > limits.Publics:
		return bad("publics: %d, want 0 to %d", t.Publics, limits.Publics)
	case t.PrepWidth < 0 || t.PrepWidth > limits.Width:
		return bad("preprocessed.width: %d, want 1 to %d", t.PrepWidth, limits.Width)
	case t.Periodic < 0 || t.Periodic > limits.Width:
		return bad("periodic columns: %d, want 0 to %d", t.Periodic, limits.Width)
	case t.LogChunks < 0 || t.LogChunks > limits.LogHeight:
		return bad("quotient chunks: 2^%d, want 2^0 to 2^%d", t.LogChunks, limits.LogHeight)
	case t.PrepLogHeight < 0 || t.PrepLogHeight > limits.LogHeight:
		return bad("preprocessed rows: 2^%d, want 2^0 to 2^%d", t.PrepLogHeight, limits.LogHeight)
	case len(t.Nodes) > limits.Nodes:
		return bad("nodes: %d, want at most %d", len(t.Nodes), limits.Nodes)
	case len(t.Constraints) > limits.Constraints:
		return bad("constraints: %d, want at most %d", len(t.Constraints), limits.Constraints)
	case len(t.Lookups) > limits.Lookups:
		return bad("lookups: %d, want at most %d", len(t.Lookups), limits.Lookups)
	case t.MaxDegree != NoDegreeHint && (t.MaxDegree < 0 || t.MaxDegree > maxHintDegree):
		return bad("max_degree: %d, want 0 to %d, or none", t.MaxDegree, maxHintDegree)
	}
	if t.PrepWidth == 0 && len(t.Prep) > 0 {
		return bad("preprocessed.values: given without a width")
	}
	if t.PrepWidth > 0 && (t.Prep != nil || !t.Packed) {
		h := t.PrepHeight()
		if h == 0 || h*t.PrepWidth != len(t.Prep) || h&(h-1) != 0 || bits.Len(uint(h))-1 > limits.LogHeight {
			return bad("preprocessed.values: %d values for width %d, want width·2^h", len(t.Prep), t.PrepWidth)
		}
	}
	selector, err := t.validateNodes(p)
	if err != nil {
		return err
	}
	for i, id := range t.Constraints {
		if id < 0 || int(id) >= len(t.Nodes) {
			return bad("constraints[%d]: node %d does not exist", i, id)
		}
	}
	return t.validateLookups(limits, selector, busWidth)
}

// validateNodes returns, for each node, whether a selector lies below it.
func (t *Table) validateNodes(p field.Word) ([]bool, error) {
	selector := make([]bool, len(t.Nodes))
	for i, n := range t.Nodes {
		operand := func(id int32) bool { return id >= 0 && int(id) < i }
		switch n.Op {
		case OpConst:
			if field.Word(n.Value) >= p {
				return nil, bad("nodes[%d]: constant not below the modulus", i)
			}
		case OpMain, OpPrep:
			width, next := t.Width, t.MainNext
			if n.Op == OpPrep {
				width, next = t.PrepWidth, t.PrepNext
			}
			if n.A != 0 && n.A != 1 {
				return nil, bad("nodes[%d]: row offset %d, want 0 or 1", i, n.A)
			}
			if n.B < 0 || int(n.B) >= width {
				return nil, bad("nodes[%d]: column %d does not exist; the table has %d columns", i, n.B, width)
			}
			if n.A == 1 && !next {
				return nil, bad("nodes[%d]: reads the next row; set main_next or preprocessed_next", i)
			}
		case OpPeriodic:
			if n.A < 0 || int(n.A) >= t.Periodic {
				return nil, bad("nodes[%d]: periodic column %d does not exist; the table has %d periodic columns", i, n.A, t.Periodic)
			}
		case OpPublic:
			if n.A < 0 || int(n.A) >= t.Publics {
				return nil, bad("nodes[%d]: public value %d does not exist; the table has %d public values", i, n.A, t.Publics)
			}
		case OpFirst, OpLast, OpTrans:
			selector[i] = true
		case OpAdd, OpSub, OpMul:
			if !operand(n.A) || !operand(n.B) {
				return nil, bad("nodes[%d]: operands must be earlier nodes", i)
			}
			selector[i] = selector[n.A] || selector[n.B]
		case OpNeg:
			if !operand(n.A) {
				return nil, bad("nodes[%d]: operand must be an earlier node", i)
			}
			selector[i] = selector[n.A]
		default:
			return nil, bad("nodes[%d]: unknown operation %d", i, n.Op)
		}
	}
	return selector, nil
}

func (t *Table) validateLookups(limits *Limits, selector []bool, busWidth map[string]int) error {
	for i, l := range t.Lookups {
		if n := len(l.Tuples); n == 0 || n > limits.Tuples {
			return bad("lookups[%d]: %d messages, want 1 to %d", i, n, limits.Tuples)
		}
		switch l.Kind {
		case Local:
			if l.Bus != "" {
				return bad("lookups[%d]: a local lookup must not have a bus", i)
			}
		case Global, Exclusive:
			if l.Kind == Global && len(l.Tuples) != 1 && !t.Packed {
				return bad("lookups[%d]: a global lookup must have exactly one message", i)
			}
			w, seen := busWidth[l.Bus]
			if !seen {
				w = len(l.Tuples[0].Fields)
				busWidth[l.Bus] = w
			}
			for _, tp := range l.Tuples {
				if len(tp.Fields) != w {
					return bad("lookups[%d]: %d fields on bus %q, which carries %d", i, len(tp.Fields), l.Bus, w)
				}
			}
		default:
			return bad("lookups[%d]: unknown kind %d", i, l.Kind)
		}
		for j, tp := range l.Tuples {
			if len(tp.Fields) < limits.MinTupleWidth || len(tp.Fields) > limits.TupleWidth {
				return bad("lookups[%d].tuples[%d]: %d fields, want %d to %d", i, j, len(tp.Fields), limits.MinTupleWidth, limits.TupleWidth)
			}
			ids := append([]NodeID{tp.Count}, tp.Fields...)
			if l.Kind == Exclusive {
				ids = append(ids, tp.Flag)
			}
			for _, id := range ids {
				if id < 0 || int(id) >= len(t.Nodes) {
					return bad("lookups[%d].tuples[%d]: node %d does not exist", i, j, id)
				}
				// The prover fills the column with selectors 0 and 1, the constraint
				// sees the unnormalised ones: the two would disagree, unless the messages
				// cancel. Plonky3 allows such lookups, so a user's packed table may have them.
				if selector[id] && !t.Packed {
					return bad("lookups[%d].tuples[%d]: node %d depends on a selector; use a boolean column", i, j, id)
				}
			}
		}
	}
	return nil
}

func (c *Circuit) limits() Limits {
	if c.Packed() {
		return PackedLimits()
	}
	return Limits{
		Tables: MaxTables, Width: MaxWidth, Publics: MaxPublics, Nodes: MaxNodes, Constraints: MaxConstraints,
		Lookups: MaxLookups, Tuples: MaxTuples, TupleWidth: MaxTupleWidth, LogHeight: MaxLogHeight, MinTupleWidth: 1,
	}
}
