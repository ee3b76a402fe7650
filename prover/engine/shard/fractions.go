//width:31

package shard

import (
	"rpp-node/prover/air/packet"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// This file computes the LogUp fractions of the 31-bit fields on the CPU. It runs the program of divisions.go on a packet
// (a batch of rows) at a time, and stores the results.
//
// The width directive keeps this file out of the generated copy of the package in prover/goldilocks.

// fractionsAreDivisions says that the CPU runs the same program as a GPU.
const fractionsAreDivisions = true

// addFractionOutputs defines the outputs of the program.
func (g *lookupGraph) addFractionOutputs() { g.addDivisionOutputs() }

// fractionWorker fills the fraction columns of one table, and each row's sum of them in column 0. Each of these columns
// takes D base-field columns of the matrix. It belongs to one goroutine.
type fractionWorker[T field.Element] struct {
	p        *participant[T]
	table    int
	program  *packet.Program
	machine  *packet.Machine
	columns  matrix.Matrix
	periodic matrix.Matrix
}

// fillRows fills rows [from, to) and reports whether every denominator with a non-zero count had an inverse.
func (w *fractionWorker[T]) fillRows(from, to int) bool {
	for ; from < to; from += w.machine.Lanes() {
		n := min(w.machine.Lanes(), to-from)
		w.loadRows(from, n)
		ok := w.fillPacket(from, n)
		if !ok {
			return false
		}
	}
	return true
}

// fillPacket is fillRows for the n rows that the machine has loaded. addDivisionOutputs gives the order of the outputs.
func (w *fractionWorker[T]) fillPacket(from, n int) bool {
	d := w.p.job.Sys.Ext.D
	firstNorm := w.columns.Width // The outputs before this one are stored in the matrix.
	var norm []field.Elem        // the latest norm, by row
	ok := true
	// The machine calls back for each output k in order, with that output's value in each of the n rows.
	w.machine.Run(n, func(k int, values []field.Elem) {
		switch {
		case k < firstNorm: // a coefficient of a fraction or of the sum
			at := (k + d) % w.columns.Width // the sum is output after the fractions, but is stored before them
			column := w.columns.Values[from*w.columns.Width+at:]
			for i, v := range values {
				column[i*w.columns.Width] = v
			}
		case (k-firstNorm)%2 == 0: // a denominator's norm
			norm = append(norm[:0], values...)
		default: // the count that belongs to that norm
			for i, count := range values {
				if count != 0 && norm[i] == 0 {
					ok = false
				}
			}
		}
	})
	return ok
}
