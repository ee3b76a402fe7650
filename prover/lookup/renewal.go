package lookup

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// Renewal gives the blinding messages of one proof new values. The traces themselves stay as they are, because they may
// be read-only, and a retry needs their digest. The prover applies the changes wherever it reads a trace. The zero value
// changes nothing.
type Renewal struct {
	tables []Changes
	// Gap is nil unless the terminals reveal a bus despite the renewal.
	Gap *Gap
}

// Changes are the changed cells of one trace, in ascending order. They are as secret as the witness.
type Changes []Change

// Change replaces the value of a cell.
type Change struct {
	Cell     int // the position in the trace's values
	Old, New field.Elem
}

// Renew finds the links in the traces, and gives each a message of its own. degree is that of the extension. fill must
// set its argument to secret and uniform elements, and is called at most once. If stop is not nil, an error from stop ends
// the search.
func Renew(c *air.Circuit, degree int, w Witness, fill func([]field.Elem), stop func() error) (Renewal, error) {
	links, gap, err := findLinks(c, degree, w, stop)
	if len(links) == 0 {
		return Renewal{Gap: gap}, err
	}
	random := make([]field.Elem, len(links)*degree)
	defer clear(random)
	fill(random)
	tables := make([]Changes, len(c.Tables))
	for i, l := range links {
		firstField, _ := l.bus.freeFields()
		for _, o := range l.occurrences {
			t, trace := &c.Tables[o.table], w.Traces[o.table]
			for k, id := range o.fields[firstField:][:degree] {
				cell := cellOf(t, trace, t.Nodes[id], o.row)
				tables[o.table] = append(tables[o.table], Change{Cell: cell, Old: trace[cell], New: random[i*degree+k]})
			}
		}
	}
	for _, changes := range tables {
		slices.SortFunc(changes, func(a, b Change) int { return a.Cell - b.Cell })
	}
	return Renewal{tables, gap}, nil
}

// Of returns the changes of a table.
func (r Renewal) Of(table int) Changes {
	if r.tables == nil {
		return nil
	}
	return r.tables[table]
}

// Applied returns some consecutive cells of the trace with their new values. first is the position of cells[0]. The
// result is a copy if a cell changes, and otherwise cells itself.
func (c Changes) Applied(cells []field.Elem, first int) []field.Elem {
	if len(c) == 0 {
		return cells
	}
	within := c[c.before(first):c.before(first+len(cells))]
	if len(within) > 0 {
		cells = slices.Clone(cells)
	}
	for _, change := range within {
		cells[change.Cell-first] = change.New
	}
	return cells
}

// before counts the changes that precede a cell.
func (c Changes) before(cell int) int {
	count, _ := slices.BinarySearchFunc(c, cell, func(change Change, cell int) int { return change.Cell - cell })
	return count
}
