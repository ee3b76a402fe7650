package definition

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// A definition fixes a periodic column with nodes at the end of the table's list: the column's node twice, and then a constant
// for each value of a period. Nothing refers to them, so they change no proof, and every release can prove the definition.
// No writer repeats a node otherwise.

// FixPeriodic returns a system whose definition fixes some periodic columns. The other columns are nil in fixed.
func FixPeriodic(s *system.System, fixed air.Periodic) (*system.System, error) {
	c := *s.Circuit
	c.Tables = slices.Clone(c.Tables)
	for i := range c.Tables {
		t := &c.Tables[i]
		t.Nodes = slices.Clip(t.Nodes)
		for k, column := range fixed.Of(i) {
			if column == nil {
				continue
			}
			if limit := air.PackedLimits().Nodes; len(t.Nodes)+2+len(column) > limit {
				return nil, fmt.Errorf("%w: %s has over %d nodes and fixed periodic values; use preprocessed columns for long periods", ErrTooLarge, c.TableLabel(i), limit)
			}
			t.Nodes = append(t.Nodes, air.Node{Op: air.OpPeriodic, A: int32(k)}, air.Node{Op: air.OpPeriodic, A: int32(k)})
			for _, value := range column {
				t.Nodes = append(t.Nodes, air.Node{Op: air.OpConst, Value: value})
			}
		}
	}
	result := *s
	result.Circuit = &c
	return &result, nil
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

// ExpressionNodes returns the nodes of a table without those that fix its periodic columns.
func ExpressionNodes(t *air.Table) []air.Node {
	rest, group := cutGroup(t.Nodes)
	for group != nil {
		rest, group = cutGroup(rest)
	}
	return rest
}

// UnfixedFingerprint returns the fingerprint of a definition as releases up to 0.6.0 export it, without fixed periodic columns.
func UnfixedFingerprint(s *system.System) [32]byte {
	c := *s.Circuit
	c.Tables = slices.Clone(c.Tables)
	for i := range c.Tables {
		c.Tables[i].Nodes = ExpressionNodes(&c.Tables[i])
	}
	unfixed := *s
	unfixed.Circuit = &c
	return Fingerprint(&unfixed)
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
