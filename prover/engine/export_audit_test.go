package engine

import (
	"errors"
	"testing"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// countingAuditor counts the pieces that it receives.
type countingAuditor struct {
	Auditor
	pieces int
}

func (a *countingAuditor) Write(int, int64, []byte) { a.pieces++ }

func TestSumsAreNotWrittenForAnUnreducedCell(t *testing.T) {
	f, rows, auditor := field.BabyBear, matrix.New(4, 2), &countingAuditor{}
	lde := auditedLDE{rows: rows, weights: []field.Elem{f.One(), f.One()}}
	a := &auditWriter{Auditor: auditor, field: f, tallest: []auditedLDE{lde}, sums: make([]field.Elem, 4)}
	if err := a.writeSums(device.NewCPU(1), 0); err != nil || auditor.pieces != 1 {
		t.Fatalf("reduced cells give %d pieces and the error %v", auditor.pieces, err)
	}
	rows.Row(3)[1] = field.Elem(f.Modulus())
	if err := a.writeSums(device.NewCPU(1), 0); !errors.Is(err, ErrFault) || auditor.pieces != 1 {
		t.Errorf("a cell that equals the modulus gives %d pieces and the error %v", auditor.pieces, err)
	}
}
