package driver

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
)

// auditWriter sends an Auditor the data that replace the tallest LDEs in KeyPlan.ExportCommitment: the weighted sum of
// each of their rows, and the rows that the auditor samples. It works on one coset at a time.
type auditWriter struct {
	Auditor
	field    *field.Field
	tallest  []auditedLDE
	sumsPart int          // the output stream for the sums, which follows those of the LDEs and of the tree's levels
	sums     []field.Elem // of the latest coset
}

// auditedLDE is one of the tallest LDEs.
type auditedLDE struct {
	part    int           // the LDE's output stream
	rows    matrix.Matrix // of the latest coset
	weights []field.Elem  // by column
}

// newAuditWriter gets the weights from the auditor. The buffers, one for each table, must hold the rows of the current
// coset whenever writeSums or writeSample is called.
func newAuditWriter(auditor Auditor, f *field.Field, buffers []matrix.Matrix, logLeaves int) (*auditWriter, error) {
	a := &auditWriter{Auditor: auditor, field: f, sumsPart: len(buffers) + logLeaves + 1}
	height := maxHeight(buffers)
	for part, rows := range buffers {
		if rows.Height() == height {
			a.tallest = append(a.tallest, auditedLDE{part: part, rows: rows})
		}
	}
	weights := make([]field.Elem, a.columns())
	if err := auditor.Weights(field.Bytes(weights)); err != nil {
		return nil, err
	}
	if !f.Reduced(weights) {
		return nil, errors.New("a weight is not below the modulus")
	}
	for i := range a.tallest {
		lde := &a.tallest[i]
		lde.weights, weights = weights[:lde.rows.Width], weights[lde.rows.Width:]
	}
	a.sums = make([]field.Elem, height)
	return a, nil
}

func (a *auditWriter) columns() (n int) {
	for _, lde := range a.tallest {
		n += lde.rows.Width
	}
	return n
}

// writeSums writes the weighted sums of a coset's rows. It fails for a cell that is not reduced, because such a cell has
// the right sum but can have a wrong hash.
func (a *auditWriter) writeSums(dev device.Device, coset int) error {
	const taskCells = 1 << 14 // about how many cells (matrix elements) one parallel task sums
	var unreduced atomic.Bool
	parallel.Blocks(dev.For, len(a.sums), max(1, taskCells/a.columns()), func(from, to int) {
		clear(a.sums[from:to])
		for _, lde := range a.tallest {
			for row := from; row < to; row++ {
				a.sums[row] = a.field.Add(a.sums[row], a.field.Dot(lde.rows.Row(row), lde.weights))
			}
			if !a.field.Reduced(lde.rows.Rows(from, to).Values) {
				unreduced.Store(true)
			}
		}
	})
	if unreduced.Load() {
		return fmt.Errorf("%w: a cell of the preprocessed LDE is not below the modulus", ErrFault)
	}
	a.Write(a.sumsPart, field.WordBytes*int64(coset*len(a.sums)), field.Bytes(a.sums))
	return nil
}

// writeSample gets the auditor's sample of a coset whose leaves have been written, and writes the sampled rows. It
// interleaves the LDEs in batches, as exporter.writeRows does.
func (a *auditWriter) writeSample(coset int) error {
	first := coset * len(a.sums)
	// before counts the rows sampled in earlier cosets, so it is the row at which each output stream continues.
	leaves, before, err := a.Sample(first, len(a.sums))
	if err != nil {
		return err
	}
	var cells []field.Elem
	for batch := range slices.Chunk(leaves, max(1, batchCells/a.columns())) {
		for _, lde := range a.tallest {
			cells = cells[:0]
			for _, leaf := range batch {
				cells = append(cells, lde.rows.Row(leaf-first)...)
			}
			a.Write(lde.part, field.WordBytes*int64(lde.rows.Width)*int64(before), field.Bytes(cells))
		}
		before += len(batch)
	}
	return nil
}
