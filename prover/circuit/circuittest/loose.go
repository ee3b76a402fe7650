package circuittest

import (
	"slices"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Cell is a place of a trace.
type Cell struct{ Table, Row, Column int }

// Loose changes every cell of one table of traces that satisfy the circuit, one at a time: by one, and
// to another value. For each row, it returns the columns in which a change goes unnoticed. Only the two
// rows that see a cell are evaluated again, and of the buses only their messages.
func Loose(c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem, table int) (columns [][]int) {
	l := newLoosener(c.Field, &c.Tables[table], traces[table], publics[table])
	for row := range traces[table].Height() {
		columns = append(columns, l.row(row))
	}
	return columns
}

// CheckFree fails the test unless the traces satisfy the circuit, and the loose cells of each table in free are
// exactly those for which the table's function returns true. A nil function means that no cell is loose.
func CheckFree(tb testing.TB, c *air.Circuit, traces []matrix.Matrix, publics [][]field.Elem, free map[int]func(row, column int) bool) {
	tb.Helper()
	noError(tb, c.Check(traces, publics))
	for table, isFree := range free {
		for row, loose := range Loose(c, traces, publics, table) {
			for column := range traces[table].Width {
				if want := isFree != nil && isFree(row, column); slices.Contains(loose, column) != want {
					tb.Errorf("table %s, row %d, column %d: free is %t, want %t", c.Tables[table].Name, row, column, !want, want)
				}
			}
		}
	}
}

// changes is how many values a cell is given.
const changes = 2

// changed are the values: one more, and 0 where it was not, so that flags fall.
func changed(f *field.Field, was field.Elem, i int) [changes]field.Elem {
	other := field.Elem(0)
	if was == 0 {
		other = f.FromUint(uint64(i) + 2)
	}
	return [changes]field.Elem{f.Add(was, f.One()), other}
}

// loosener changes the cells of one table.
type loosener struct {
	*evaluator
	trace  matrix.Matrix
	lanes  int            // pairs that see a cell: its row, and the row before if it looks ahead
	copies [][]field.Elem // of a row, one for each change
	pairs  []pair         // the honest ones, then those of each change
	moved  map[string]field.Elem
	buses  []byte // number of each lookup's bus in this table
}

func newLoosener(f *field.Field, t *air.Table, trace matrix.Matrix, publics []field.Elem) *loosener {
	l := &loosener{trace: trace, lanes: 1, moved: map[string]field.Elem{}}
	if t.MainNext && trace.Height() > 1 {
		l.lanes = 2
	}
	l.evaluator = newEvaluator(f, t, publics, l.lanes*(1+changes*t.Width))
	for range changes * t.Width {
		l.copies = append(l.copies, make([]field.Elem, t.Width))
	}
	numbers := map[string]byte{}
	for i := range t.Lookups {
		name := busOf(t, i)
		if _, ok := numbers[name]; !ok {
			numbers[name] = byte(len(numbers))
		}
		l.buses = append(l.buses, numbers[name])
	}
	return l
}

// row returns the columns of a row that are loose.
func (l *loosener) row(r int) (columns []int) {
	h := l.trace.Height()
	before, after := (r+h-1)%h, (r+1)%h
	honest := l.trace.Row(r)
	see := func(row []field.Elem) {
		next := l.trace.Row(after)
		if h == 1 {
			next = row
		}
		l.pairs = append(l.pairs, pair{row, next, r})
		if l.lanes == 2 {
			l.pairs = append(l.pairs, pair{l.trace.Row(before), row, before})
		}
	}
	l.pairs = l.pairs[:0]
	see(honest)
	for i, row := range l.copies {
		column := i / changes
		copy(row, honest)
		row[column] = changed(l.f, honest[column], r*len(honest)+column)[i%changes]
		see(row)
	}
	l.run(l.pairs, h)
	for i := range l.copies {
		if !l.notices(i) && (len(columns) == 0 || columns[len(columns)-1] != i/changes) {
			columns = append(columns, i/changes)
		}
	}
	return columns
}

// notices reports whether a constraint or a bus sees change i.
func (l *loosener) notices(i int) bool {
	from := (1 + i) * l.lanes
	for _, values := range l.broken {
		for _, v := range values[from : from+l.lanes] {
			if v != 0 {
				return true
			}
		}
	}
	clear(l.moved)
	var a, b []byte
	for k := range l.t.Lookups {
		lookup := &l.t.Lookups[k]
		for m := range lookup.Tuples {
			tuple := &lookup.Tuples[m]
			for lane := range l.lanes {
				was, is := l.count(lookup, tuple, lane), l.count(lookup, tuple, from+lane)
				if was == 0 && is == 0 {
					continue
				}
				a = l.fields(append(a[:0], l.buses[k]), tuple, lane)
				b = l.fields(append(b[:0], l.buses[k]), tuple, from+lane)
				excess(l.moved).add(l.f, a, l.f.Neg(was))
				excess(l.moved).add(l.f, b, is)
			}
		}
	}
	return len(l.moved) > 0
}
