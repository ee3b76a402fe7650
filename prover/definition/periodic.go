package definition

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// A definition fixes a periodic column with nodes at the end of the table's list: the column's node twice, and then a constant
// for each value of a period. Nothing refers to them, so they change no proof, and every release can prove the definition.
// Before these groups, the column's node twice without a constant marks a column whose values are meant to vary.
// No writer repeats a node otherwise.

// FixPeriodic returns a system whose definition fixes some periodic columns, and marks those that are nil in fixed.
func FixPeriodic(s *system.System, fixed air.Periodic) (*system.System, error) {
	result := withNodes(s, func(table int, nodes []air.Node) []air.Node {
		var marks, groups []air.Node
		for k, column := range fixed.Of(table) {
			node := air.Node{Op: air.OpPeriodic, A: int32(k)}
			if column == nil {
				marks = append(marks, node, node)
				continue
			}
			groups = append(groups, node, node)
			for _, value := range column {
				groups = append(groups, air.Node{Op: air.OpConst, Value: value})
			}
		}
		return append(slices.Clip(nodes), append(marks, groups...)...)
	})
	for i := range result.Circuit.Tables {
		if limit := air.PackedLimits().Nodes; len(result.Circuit.Tables[i].Nodes) > limit {
			return nil, fmt.Errorf("%w: %s has over %d nodes and fixed periodic values; use preprocessed columns for long periods", ErrTooLarge, s.Circuit.TableLabel(i), limit)
		}
	}
	return result, nil
}

// withNodes returns a copy of a system whose tables have other nodes.
func withNodes(s *system.System, replace func(table int, nodes []air.Node) []air.Node) *system.System {
	c := *s.Circuit
	c.Tables = slices.Clone(c.Tables)
	for i := range c.Tables {
		c.Tables[i].Nodes = replace(i, c.Tables[i].Nodes)
	}
	result := *s
	result.Circuit = &c
	return &result
}

// FixedPeriodic returns the periodic columns that a validated circuit fixes. The other columns are nil.
func FixedPeriodic(c *air.Circuit) air.Periodic {
	fixed := make(air.Periodic, len(c.Tables))
	for i := range c.Tables {
		fixed[i] = make([][]field.Elem, c.Tables[i].Periodic)
		for rest, group := cutGroup(c.Tables[i].Nodes); group != nil; rest, group = cutGroup(rest) {
			column := make([]field.Elem, len(group)-2)
			for row := range column {
				column[row] = group[2+row].Value
			}
			fixed[i][group[0].A] = column
		}
	}
	return fixed
}

// cutGroup returns the group with which a list ends, or nil, and the nodes before it.
func cutGroup(nodes []air.Node) (rest, group []air.Node) {
	start := len(nodes)
	for start > 0 && nodes[start-1].Op == air.OpConst {
		start--
	}
	if start < 2 || start == len(nodes) || nodes[start-1].Op != air.OpPeriodic || nodes[start-2] != nodes[start-1] {
		return nodes, nil
	}
	return nodes[:start-2], nodes[start-2:]
}

// splitNodes divides the nodes of a table into its expressions, its marks and its groups.
func splitNodes(nodes []air.Node) (expressions, marks, groups []air.Node) {
	rest, group := cutGroup(nodes)
	for group != nil {
		rest, group = cutGroup(rest)
	}
	end := len(rest)
	for end >= 2 && rest[end-1].Op == air.OpPeriodic && rest[end-2] == rest[end-1] {
		end -= 2
	}
	return rest[:end], rest[end:], nodes[len(rest):]
}

// MarkedPeriodic reports for each periodic column of a validated table whether its values are meant to vary.
func MarkedPeriodic(t *air.Table) []bool {
	marked := make([]bool, t.Periodic)
	_, marks, _ := splitNodes(t.Nodes)
	for _, n := range marks {
		marked[n.A] = true
	}
	return marked
}

// ExpressionNodes returns the nodes of a table without those that mark or fix its periodic columns.
func ExpressionNodes(t *air.Table) []air.Node {
	expressions, _, _ := splitNodes(t.Nodes)
	return expressions
}

// UnfixedFingerprint returns the fingerprint of a definition as releases up to 0.6.0 export it, without marks and groups.
func UnfixedFingerprint(s *system.System) [32]byte {
	return Fingerprint(withNodes(s, func(table int, _ []air.Node) []air.Node { return ExpressionNodes(&s.Circuit.Tables[table]) }))
}

// UnmarkedFingerprint returns the fingerprint of a definition as releases 0.7.0 and 0.8.0 export it, without marks.
func UnmarkedFingerprint(s *system.System) [32]byte {
	return Fingerprint(withNodes(s, func(_ int, nodes []air.Node) []air.Node {
		expressions, _, groups := splitNodes(nodes)
		return slices.Concat(expressions, groups)
	}))
}

// checkFixedPeriodic refuses a statement that replaces a fixed column. The statement must have all columns.
func checkFixedPeriodic(c *air.Circuit, given air.Periodic) error {
	for i, columns := range FixedPeriodic(c) {
		for k, column := range columns {
			if column != nil && !slices.Equal(column, given[i][k]) {
				return fmt.Errorf("%w: the definition fixes periodic column %d of %s, but the statement has other values", ErrMismatch, k, c.TableLabel(i))
			}
		}
	}
	return nil
}

// BindPeriodic makes the start of a statement's transcript depend on its periodic columns. Plonky3's transcript does not
// observe them, so a prover could otherwise choose them after it has seen the challenges. These steps decide the bytes of a proof.
func BindPeriodic(s *system.System, st *verifier.Statement) error {
	transcript, err := s.Challenger().Start(s.Ext, &st.Start)
	if err != nil {
		return err
	}
	for _, columns := range st.Periodic {
		for _, column := range columns {
			transcript.Observe("period", s.Ext.Base.FromUint(uint64(len(column))))
			transcript.Observe("periodic column", column...)
		}
	}
	transcript.Sample() // A challenger over bytes keeps all its input until the next sample.
	st.Start = transcript.State()
	return nil
}

// BindsPeriodic reports whether the start of a statement's transcript is what BindPeriodic makes of an empty transcript.
// No other start shows what it has observed.
func BindsPeriodic(s *system.System, st *verifier.Statement) bool {
	bound := verifier.Statement{Periodic: st.Periodic}
	if BindPeriodic(s, &bound) != nil {
		return false
	}
	a, b := &bound.Start, &st.Start
	return slices.Equal(a.Sponge, b.Sponge) && slices.Equal(a.Input, b.Input) && slices.Equal(a.Output, b.Output)
}
