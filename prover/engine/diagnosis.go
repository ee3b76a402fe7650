package engine

import (
	"errors"
	"fmt"

	"rpp-node/prover/air"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// Diagnose checks traces row by row, and returns the first reason why they have no valid proof, or nil. The reason is an
// *air.ConstraintError, a *BusError, or an error that wraps ErrTooFewChunks. No reason contains the value of a cell.
// The system must have its preprocessed values. If stop is not nil, an error from stop ends the check.
func Diagnose(s *system.System, st *verifier.Statement, traces []matrix.Matrix, stop func() error) error {
	err := s.Circuit.Locate(traces, st.Publics, st.Periodic, stop)
	if unbalanced, ok := errors.AsType[*air.BalanceError](err); ok {
		return &BusError{Bus: unbalanced.Bus, Table: unbalanced.Table, TableIndex: unbalanced.TableIndex, Row: unbalanced.Row, SharedName: unbalanced.SharedName}
	}
	if err != nil {
		return err
	}
	heights := LogHeights(traces)
	for i := range s.Circuit.Tables {
		t, layout := &s.Circuit.Tables[i], &s.Layout.Tables[i]
		var periods []int
		for _, column := range st.Periodic.Of(i) {
			periods = append(periods, len(column))
		}
		if least := layout.LeastLogChunks(t, heights[i], s.LogMasking(), periods); least > layout.LogChunks {
			return fmt.Errorf("%w: %s has %d quotient chunks, but its constraints need %d; raise or remove its degree hint",
				ErrTooFewChunks, s.Circuit.TableLabel(i), 1<<layout.LogChunks, 1<<least)
		}
	}
	return nil
}
