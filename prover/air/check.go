package air

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// BalanceError is a bus on which a message was not received as often as it was sent.
type BalanceError struct {
	Bus        string // or the table's name for a local lookup
	Message    []field.Word
	Excess     field.Word // sends minus receipts, modulo p
	Table      string     // where the message was first seen; Locate prefers the row that provides it
	Row        int
	TableIndex int  // place of that table in the circuit
	SharedName bool // another table has the same name, so the text includes TableIndex
	Lookup     int  // place of the message's lookup in that table
	// Counterpart, unless it is nil, is a message of the same bus with the opposite excess. One wrong cell
	// unbalances two messages, and the counts alone do not always tell which of them has that cell.
	Counterpart *BalanceError
}

func (e *BalanceError) Error() string {
	return fmt.Sprintf("%v: %sbus %q: message %v is sent %d times more often than it is received (mod p); it occurs in table %q, row %d",
		ErrWitness, indexNote(e.SharedName, e.TableIndex), e.Bus, e.Message, e.Excess, e.Table, e.Row)
}

// Unwrap makes errors.Is(err, ErrWitness) hold.
func (e *BalanceError) Unwrap() error { return ErrWitness }

const checkBlock = 256

// Check evaluates every constraint on every row of the traces and counts every message
// of every bus exactly. It says where a wrong witness fails; that one does, the prover
// finds out for less.
func (c *Circuit) Check(traces []matrix.Matrix, publics [][]field.Elem) error {
	w := &witness{Circuit: c, traces: traces, publics: publics}
	if err := w.checkShape(); err != nil {
		return err
	}
	buses := busCounts{}
	if err := w.walk(true, func(m *message) { buses.add(m) }); err != nil {
		return err
	}
	return buses.balance(c)
}

// CheckShape checks that traces and public values have the sizes that the circuit gives
// them.
func (c *Circuit) CheckShape(traces []matrix.Matrix, publics [][]field.Elem) error {
	if len(traces) != len(c.Tables) || len(publics) != len(c.Tables) {
		return fmt.Errorf("%w: %d traces and %d lists of public values for %d tables", ErrWitness, len(traces), len(publics), len(c.Tables))
	}
	limits := c.limits()
	for i := range c.Tables {
		t := &c.Tables[i]
		h := traces[i].Height()
		switch {
		case traces[i].Width != t.Width:
			return fmt.Errorf("%w: %s: trace width %d, want %d", ErrWitness, c.TableLabel(i), traces[i].Width, t.Width)
		case h*t.Width != len(traces[i].Values):
			return fmt.Errorf("%w: %s: %d cells do not fill whole rows of width %d", ErrWitness, c.TableLabel(i), len(traces[i].Values), t.Width)
		case h == 0 || h&(h-1) != 0 || h > 1<<limits.LogHeight:
			return fmt.Errorf("%w: %s: %d rows, want a power of two up to 2^%d", ErrWitness, c.TableLabel(i), h, limits.LogHeight)
		case t.PrepWidth > 0 && h != t.PrepHeight():
			return fmt.Errorf("%w: %s: %d rows, but its preprocessed columns have %d", ErrWitness, c.TableLabel(i), h, t.PrepHeight())
		case len(publics[i]) != t.Publics:
			return fmt.Errorf("%w: %s: %d public values, want %d", ErrWitness, c.TableLabel(i), len(publics[i]), t.Publics)
		}
	}
	return nil
}

// witness is what a check walks over.
type witness struct {
	*Circuit
	traces   []matrix.Matrix
	publics  [][]field.Elem
	periodic Periodic
	stop     func() error // if set, an error from it ends the walk
}

func (w *witness) checkShape() error {
	if err := w.CheckShape(w.traces, w.publics); err != nil {
		return err
	}
	return w.CheckPeriodic(w.periodic, func(table int) int { return w.traces[table].Height() })
}

// walk hands every message to visit, which must not keep it. With constraints, it also evaluates
// those, and ends at the first that does not vanish.
func (w *witness) walk(constraints bool, visit func(*message)) error {
	for table := range w.Tables {
		if err := w.walkTable(table, constraints, visit); err != nil {
			return err
		}
	}
	return nil
}

func (w *witness) walkTable(table int, constraints bool, visit func(*message)) error {
	t, trace := &w.Tables[table], w.traces[table]
	h := trace.Height()
	m := Compile(w.Field, t, constraints, t.LookupNodes()).NewMachine(w.publics[table], min(h, checkBlock))
	in := NewBlock(t, min(h, checkBlock))
	for from := 0; from < h; from += checkBlock {
		if w.stop != nil {
			if err := w.stop(); err != nil {
				return err
			}
		}
		n := min(checkBlock, h-from)
		var failed *ConstraintError
		in.FillTrace(t, trace, from, n)
		in.FillPeriodic(w.periodic.Of(table), from)
		in.selectRows(w.Field, from, h)
		m.Run(in, func(k int, values []field.Elem) {
			for r, v := range values {
				if v != 0 && (failed == nil || from+r < failed.Row || from+r == failed.Row && k < failed.Constraint) {
					failed = &ConstraintError{Table: t.Name, Constraint: k, Row: from + r, TableIndex: table}
				}
			}
		})
		if failed != nil {
			failed.SharedName = w.sharesName(table)
			return failed
		}
		w.eachMessage(table, m, from, n, visit)
	}
	return nil
}

// LookupNodes lists, sorted and once each, the nodes that the lookups read.
func (t *Table) LookupNodes() []NodeID {
	var ids []NodeID
	for _, l := range t.Lookups {
		for _, tp := range l.Tuples {
			ids = append(ids, tp.Count)
			ids = append(ids, tp.Fields...)
			if l.Kind == Exclusive {
				ids = append(ids, tp.Flag)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// selectRows sets a block's selectors to 0 and 1 for rows from, from+1, … of h.
func (b *Block) selectRows(f *field.Field, from, h int) {
	one := f.One()
	for r := range b.N {
		b.First[r], b.Last[r], b.Transit[r] = 0, 0, one
		if from+r == 0 {
			b.First[r] = one
		}
		if from+r == h-1 {
			b.Last[r], b.Transit[r] = one, 0
		}
	}
}
