package ledgertest

import (
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

// beginLies begin or end a list where none does, or a transfer.
func beginLies() []lie {
	// received begins with a transfer of which the first rows are missing.
	received := func(name string, transfer, missing int) lie {
		return lie{
			name: name, caught: "table access", block: true,
			world: func(w *world) {
				w.list = w.list[transfer : transfer+1]
				w.list[0].Fee = 0
			},
			filled: func(w *world, s *tables.Assignment) {
				copy(s.Rows, s.Rows[missing:])
				for i := range s.Rows {
					s.Rows[i].Count = 0
				}
				s.List = s.List[:len(s.List)-gadget.DigestLen]
				w.retrace(s)
			},
		}
	}
	// nothing has no list at all, so that the public values say what they like.
	nothing := func(name string, done func(row int) field.Elem) lie {
		return lie{
			name: name, caught: "table access", block: true,
			concluded: func(s *tables.Assignment) {
				root := s.Rows[0].Root
				for i := range s.Rows {
					s.Rows[i] = tables.Row{Root: root, Done: done(i)}
				}
				s.Messages = nil
				publish(s, tables.After, root[:]...)
			},
		}
	}
	return []lie{
		received("a neighbour, and nobody who pays", toNewcomer, 1),
		received("no neighbour, and nobody who pays", toBob, 1),
		received("an account is opened, and nothing before", toNewcomer, 2),
		received("an account is credited, and nothing before", toBob, 2),
		nothing("a list that ended before it began", func(int) field.Elem { return one }),
		nothing("a list that never ends", func(int) field.Elem { return 0 }),
		nothing("a list that has ended, but nowhere", func(row int) field.Elem { return num(uint64(min(row, 1))) }),
		{
			name: "an empty list that counts transactions", caught: "table access", block: true,
			world: func(w *world) { w.list = nil },
			filled: func(_ *world, s *tables.Assignment) {
				for i := range s.Rows {
					s.Rows[i].Count = num(5)
				}
			},
			concluded: func(s *tables.Assignment) { lengthen(s, 5) },
		},
		{
			name: "a transaction after the end of the list", caught: "table access", block: true,
			world: func(w *world) { w.list[toSelf].Fee = 0 },
			filled: func(w *world, s *tables.Assignment) {
				const last, receipt = toSelf * rowsOf, (toSelf + 1) * rowsOf
				s.Rows = slices.Concat(s.Rows[:last], s.Rows[receipt:receipt+rowsOf], s.Rows[last:receipt], s.Rows[receipt+rowsOf:])
				for i := range rowsOf {
					add(&s.Rows[last+i].Count, -1)
					s.Rows[receipt+i].Done = one
				}
				w.retrace(s)
			},
			concluded: func(s *tables.Assignment) { lengthen(s, -1) },
		},
		{
			// By itself it does no harm. But where transfers could begin anywhere they could
			// overlap, and two messages have one id.
			name: "a gap between two transactions", caught: "table access", block: true,
			filled: func(w *world, s *tables.Assignment) {
				next := &s.Rows[rowsOf]
				gap := tables.Row{Count: next.Count, Fees: next.Fees}
				s.Rows = slices.Insert(s.Rows, rowsOf, gap)[:len(s.Rows)]
				w.retrace(s)
			},
		},
	}
}

// lengthen has the list claim so many transactions more than it has.
func lengthen(s *tables.Assignment, n int) {
	list := &s.Messages[0]
	list.Length += n * gadget.DigestLen
	d := circuittest.Absorb(list)
	publish(s, tables.List, d[:]...)
}
