package air

import (
	"fmt"

	"rpp-node/prover/field"
)

// Periodic holds one period of every periodic column, by table and column. Row i of a column has
// value i mod P of its period of P values. A nil Periodic stands for a circuit without such columns.
type Periodic [][][]field.Elem

// Of returns the periodic columns of a table.
func (p Periodic) Of(table int) [][]field.Elem {
	if p == nil {
		return nil
	}
	return p[table]
}

// CheckPeriodic checks that every table has its number of periodic columns, and that each period
// is a power of two that divides the table's height, which rows returns.
func (c *Circuit) CheckPeriodic(p Periodic, rows func(table int) int) error {
	if p != nil && len(p) != len(c.Tables) {
		return fmt.Errorf("%w: %d lists for %d tables", ErrPeriodic, len(p), len(c.Tables))
	}
	for i := range c.Tables {
		t := &c.Tables[i]
		if len(p.Of(i)) != t.Periodic {
			return fmt.Errorf("%w: %s has %d periodic columns, but %d are given", ErrPeriodic, c.TableLabel(i), t.Periodic, len(p.Of(i)))
		}
		for k, column := range p.Of(i) {
			if n := len(column); n == 0 || n&(n-1) != 0 || n > rows(i) {
				return fmt.Errorf("%w: %s: column %d has period %d, want a power of two up to the height, %d", ErrPeriodic, c.TableLabel(i), k, n, rows(i))
			}
		}
	}
	return nil
}
