package engine

import (
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
)

// A client can have this prover compute the commitment to its preprocessed columns (KeyPlan.ExportCommitment). The
// client, represented by an Auditor, wants to check the result without receiving the tallest low-degree extensions
// (LDEs) in full. This file writes the two things that it gets in their place:
//
//   - The weighted sum of every row, with one weight for each column that the auditor chooses. The extension is linear,
//     so the auditor can compute the same sums by extending a single column: the weighted sums of its own values. An
//     accidental error in any cell then shows as a wrong sum.
//   - A sample of whole rows, which the auditor can hash and compare with the leaves of the Merkle tree. It names the
//     sample of a coset only after that coset's leaves have been written.
//
// The export consists of numbered output streams, called parts. With 2 tables and 8 leaves, parts 0 and 1 are the LDEs,
// parts 2 to 5 are the four levels of the tree, and part 6 has the sums.

// auditWriter writes the sums and the sampled rows, one coset at a time.
type auditWriter struct {
	Auditor
	field    *field.Field
	tallest  []auditedLDE
	sumsPart int          // the output stream for the sums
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
	treeLevelCount := logLeaves + 1
	a := &auditWriter{Auditor: auditor, field: f, sumsPart: len(buffers) + treeLevelCount}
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

// columns returns the total width of the tallest LDEs.
func (a *auditWriter) columns() (n int) {
	for _, lde := range a.tallest {
		n += lde.rows.Width
	}
	return n
}

// writeSums writes the weighted sums of a coset's rows. It fails for a cell that is not below the modulus p, because
// the sums would not reveal it: x and x+p give the same sum, but can have different hashes.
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

// writeSample gets the auditor's sample of a coset whose leaves have been written, and writes the sampled rows. The
// rows go out in batches, and each batch is written for every LDE before the next begins.
func (a *auditWriter) writeSample(coset int) error {
	cosetHeight := len(a.sums)
	firstLeaf := coset * cosetHeight
	// Each LDE's stream has only the sampled rows, so it continues after those of the earlier cosets.
	leaves, writtenRows, err := a.Sample(firstLeaf, cosetHeight)
	if err != nil {
		return err
	}
	var cells []field.Elem
	for batch := range slices.Chunk(leaves, max(1, batchCells/a.columns())) {
		for _, lde := range a.tallest {
			cells = cells[:0]
			for _, leaf := range batch {
				cells = append(cells, lde.rows.Row(leaf-firstLeaf)...)
			}
			a.Write(lde.part, field.WordBytes*int64(lde.rows.Width)*int64(writtenRows), field.Bytes(cells))
		}
		writtenRows += len(batch)
	}
	return nil
}
