package p3

import (
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// variablePeriodic returns the numbers of a table's periodic columns whose values come from the statement.
func (c *compiled) variablePeriodic(table int) (columns []int) {
	for k := range c.written.Tables[table].Periodic {
		if c.notes[table].Periodic[k].Values == nil {
			columns = append(columns, k)
		}
	}
	return columns
}

// fixedPeriodic returns the values of the columns from FixedPeriodic. The other columns are nil.
func (c *compiled) fixedPeriodic() air.Periodic {
	all := make(air.Periodic, len(c.written.Tables))
	for i := range all {
		all[i] = make([][]field.Elem, c.written.Tables[i].Periodic)
		for k, column := range c.notes[i].Periodic {
			if column.Values != nil {
				all[i][k], _ = toElements(c.written.Field, column.Values) // Compile has checked the values.
			}
		}
	}
	return all
}

// addFixedPeriodic gives a statement new lists of periodic columns, which also have the values of FixedPeriodic.
func (c *compiled) addFixedPeriodic(st *Statement) error {
	all := c.fixedPeriodic()
	if st.Periodic != nil && len(st.Periodic) != len(all) {
		return fmt.Errorf("%w: %d lists for %d tables", air.ErrPeriodic, len(st.Periodic), len(all))
	}
	for i := range all {
		given := st.Periodic.Of(i)
		variable := c.variablePeriodic(i)
		if len(given) != len(variable) {
			return fmt.Errorf("%w: %s takes %d periodic columns from the statement, but %d are given",
				air.ErrPeriodic, c.written.TableLabel(i), len(variable), len(given))
		}
		for place, k := range variable {
			all[i][k] = given[place]
		}
	}
	st.Periodic = all
	return nil
}
