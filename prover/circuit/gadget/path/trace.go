package path

import (
	"fmt"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/matrix"
)

// Recorder records the questions that the rows of other tables ask of Table, and makes its
// trace: paths in the order of the questions. The zero value is ready.
type Recorder struct{ runs runs }

// Record records a question about a leaf with these siblings, as tree.Tree's Path returns
// them.
func (r *Recorder) Record(index uint64, leaf gadget.Digest, siblings []gadget.Digest) {
	r.runs = append(r.runs, &run{index: index, siblings: siblings, leaf: leaf, answers: colCount})
}

// RecordLater is Record for a leaf that is found before the trace is made: set gives it.
func (r *Recorder) RecordLater(index uint64, siblings []gadget.Digest) (set func(leaf gadget.Digest)) {
	r.Record(index, gadget.Digest{}, siblings)
	recorded := r.runs[len(r.runs)-1]
	return func(leaf gadget.Digest) { recorded.leaf = leaf }
}

// Join records the questions of another recorder. The functions that its RecordLater has returned stay valid.
func (r *Recorder) Join(other *Recorder) { r.runs = append(r.runs, other.runs...) }

// Ask is Record, and returns the root.
func (r *Recorder) Ask(index uint64, leaf gadget.Digest, siblings []gadget.Digest) gadget.Digest {
	r.Record(index, leaf, siblings)
	return root(index, leaf, siblings)
}

// Rows is the number of rows that the questions take: depth + 1 each.
func (r *Recorder) Rows() int { return r.runs.height() }

// Trace is the trace of Table in 2^logHeight rows. It asks p for the nodes, so p's own
// trace comes after it.
func (r *Recorder) Trace(logHeight int, p *gadget.Permutations) (matrix.Matrix, error) {
	return trace("path", logHeight, pathWidth, p, r.runs, now)
}

// UpdateRecorder does for UpdateTable what Recorder does for Table. The zero value is
// ready.
type UpdateRecorder struct {
	Paths Recorder // questions about paths, answered by the same table
	runs  runs
}

// Record records a question about replacing a leaf.
func (r *UpdateRecorder) Record(index uint64, old, new gadget.Digest, siblings []gadget.Digest) {
	r.runs = append(r.runs, &run{index: index, siblings: siblings, leaf: new, old: old, answers: colUpdates})
}

// Ask is Record, and returns the roots before and after.
func (r *UpdateRecorder) Ask(index uint64, old, new gadget.Digest, siblings []gadget.Digest) (oldRoot, newRoot gadget.Digest) {
	r.Record(index, old, new, siblings)
	return root(index, old, siblings), root(index, new, siblings)
}

// Rows is the number of rows that the questions take, those about paths too.
func (r *UpdateRecorder) Rows() int { return r.runs.height() + r.Paths.Rows() }

// Trace is the trace of UpdateTable in 2^logHeight rows: updates first, then paths. It
// asks p for the nodes, so p's own trace comes after it.
func (r *UpdateRecorder) Trace(logHeight int, p *gadget.Permutations) (matrix.Matrix, error) {
	return trace("update", logHeight, updateWidth, p, slices.Concat(r.runs, r.Paths.runs), before, now)
}

func trace(table string, logHeight, width int, p *gadget.Permutations, r runs, sides ...side) (matrix.Matrix, error) {
	rows := r.height()
	if rows > 1<<logHeight {
		return matrix.Matrix{}, fmt.Errorf("%s: %d rows do not fit 2^%d; use a larger variant", table, rows, logHeight)
	}
	m := p.Tracer.Zeros(1<<logHeight, width)
	r.fill(m, p, sides...)
	return m, nil
}
