package key

import (
	"bytes"
	"fmt"
	"io"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/weakness"
)

// blindingPieceWords is about the number of words that the search for a blinding message reads at a time.
const blindingPieceWords = 1 << 12

// CheckBlinding returns a *weakness.Error if a hiding proof would reveal a bus because the traces leave its blinding
// messages at zero. tables has the rows of each table. It reads them only up to the first message that is not zero,
// so it cannot tell whether the values are random.
func CheckBlinding(s *system.System, tables []*io.SectionReader) (err error) {
	if !s.Hides() {
		return nil
	}
	var unblinded []int
	revealed := lookup.RevealedBusesWith(s.Circuit, func(b lookup.Blinding) (sent bool) {
		if err == nil {
			sent, err = sendsBlinding(tables[b.Table], s.Circuit.Tables[b.Table].Width, b)
		}
		if !sent {
			unblinded = append(unblinded, b.Table)
		}
		return sent
	})
	if err != nil || len(revealed) == 0 {
		return err
	}
	if len(unblinded) == 0 { // The circuit itself lacks the blinding.
		return revealedBus(s, nil).Refusal()
	}
	return &weakness.Error{Weakness: weakness.Weakness{
		Name: weakness.RevealedBus, Table: unblinded[0],
		Problem: fmt.Sprintf("the blinding message of %s or its count is zero on every row, and anyone can confirm a guess of the messages on bus %q",
			s.Circuit.TableLabel(unblinded[0]), revealed[0]),
		Remedy: "fill the blinding columns with fresh random values, in a row whose count is not zero",
	}}
}

// CheckBlindingOf is CheckBlinding for traces in memory. It passes if the system's field Accepted has the weakness.
// It also passes traces of the wrong shape, which the prover refuses.
func CheckBlindingOf(s *system.System, traces []matrix.Matrix) error {
	fits := slices.EqualFunc(traces, s.Circuit.Tables, func(m matrix.Matrix, t air.Table) bool { return m.Width == t.Width })
	if !fits || s.Accepted.Has(weakness.RevealedBus) {
		return nil
	}
	tables := make([]*io.SectionReader, len(traces))
	for i, trace := range traces {
		rows := bytes.NewReader(field.Bytes(trace.Values))
		tables[i] = io.NewSectionReader(rows, 0, rows.Size())
	}
	return CheckBlinding(s, tables)
}

// sendsBlinding reports whether some row of a table may send a blinding message that is not zero.
func sendsBlinding(table *io.SectionReader, width int, b lookup.Blinding) (bool, error) {
	rowBytes := int64(field.WordBytes * width)
	height, step := table.Size()/rowBytes, int64(1+blindingPieceWords/width)
	piece := make([]field.Elem, int(step+1)*width)
	for first := int64(0); first < height; first += step {
		rows := min(step, height-first)
		own, next := field.Bytes(piece)[:rows*rowBytes], field.Bytes(piece)[rows*rowBytes:][:rowBytes]
		if n, err := table.ReadAt(own, first*rowBytes); n < len(own) {
			return false, err
		}
		if n, err := table.ReadAt(next, (first+rows)%height*rowBytes); n < len(next) { // A message can read the next row.
			return false, err
		}
		for row := range int(rows) {
			isZero := func(n air.Node) bool { return piece[(row+int(n.A))*width+int(n.B)] == 0 }
			if !slices.ContainsFunc(b.Switches, isZero) && slices.ContainsFunc(b.Cells, func(n air.Node) bool { return !isZero(n) }) {
				return true, nil
			}
		}
	}
	return false, nil
}
