package p3

import (
	"cmp"
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system/verifier"
)

// Statement is the public part of a proof. Each of its lists has one entry for each table.
//
//   - LogHeights are the base-2 logarithms of the numbers of rows. They are required.
//   - Publics are the public values. The list may be nil if no table has any.
//   - Periodic has one period of each column from NewPeriodic. The list may be nil if no table has any.
//   - Start is the state of a transcript that has been used before, and is usually zero.
//
// The elements are in Montgomery form; [Circuit.Statement] makes them from ordinary integers.
//
// A verifier must check that the whole statement is the claim that it wants. A proof is bound to all of it.
type Statement = verifier.Statement

// checkStatement completes a statement, checks that it fits the circuit, and returns its layout.
func (c *compiled) checkStatement(st *Statement) (*layout, error) {
	s := c.usual.verifying
	if err := s.CheckProvable(st.LogHeights); err != nil {
		return nil, fmt.Errorf("Statement.LogHeights: %w", err)
	}
	if st.Publics == nil {
		st.Publics = make([][]field.Elem, len(st.LogHeights))
	}
	varies := slices.ContainsFunc(st.Periodic, func(columns [][]field.Elem) bool { return len(columns) > 0 })
	if err := c.addFixedPeriodic(st); err != nil {
		return nil, err
	}
	if err := cmp.Or(s.CheckPublics(st.Publics), s.CheckPeriodic(st.Periodic, st.LogHeights)); err != nil {
		return nil, err
	}
	// The reader of statement files checks the rest, such as that every value is below the modulus.
	if _, err := definition.DecodeStatement(definition.EncodeStatement(st), s); err != nil {
		return nil, fmt.Errorf("the statement cannot be encoded: %w", err)
	}
	if varies {
		if err := definition.BindPeriodic(s, st); err != nil {
			return nil, err
		}
	}
	return c.layoutFor(st)
}

// checkTraces refuses traces that have the wrong shape for a checked statement, or a cell that is no field element.
func checkTraces(c *air.Circuit, st *Statement, traces []matrix.Matrix) error {
	if err := withUsersLimits(c).CheckShape(traces, st.Publics); err != nil {
		return err
	}
	for i, t := range traces {
		if t.Height() != 1<<st.LogHeights[i] {
			return fmt.Errorf("%w: %s: the trace has %d rows, but the statement has 2^%d", air.ErrWitness, c.TableLabel(i), t.Height(), st.LogHeights[i])
		}
		if !c.Field.Reduced(t.Values) {
			cell := slices.IndexFunc(t.Values, func(e field.Elem) bool { return uint32(e) >= c.Field.Modulus() })
			return fmt.Errorf("%w: %s: the cell in row %d, column %d is not below the modulus; make elements with Field.FromUint",
				air.ErrWitness, c.TableLabel(i), cell/t.Width, cell%t.Width)
		}
	}
	return nil
}
