//width:31

package ntt

import (
	"slices"

	"rpp-node/prover/field"
)

// ExtendRows is ExtendTo for a few rows: row i of dst receives row rows[i] of the extension. The row
// numbers must ascend, and log must be positive. The forward transforms are pruned: they skip every block
// that has none of the rows. ScratchBytes gives the size of the buffers.
func ExtendRows(f *field.Field, each For, dst []field.Elem, rows []int, values []field.Elem, width, log, logBlowup int, in Order, from, shift field.Elem) {
	if len(rows) == 0 {
		return
	}
	inverse, forward := extensionTrees(f, log, logBlowup, from, shift)
	last := lastNodes(f, log, inverse)
	panels(f, each, width, log, buffers(logBlowup), func(w *worker, at int) {
		w.interpolate(view{values, at, width}, in, inverse, last, view{})
		w.p.table = forward
		w.pick(0, 1<<(log+logBlowup), rows, view{dst, at, width})
	})
}

// pick runs the forward passes from i on of the blocks that contain the rows, and copies the rows to dst.
// The whole extension has the given height.
func (w *worker) pick(i, height int, rows []int, dst view) {
	p, c := &w.p, w.columns
	buffered := func(row int) []field.Elem { return w.values[row&(1<<w.log-1)*c:] }
	if i == len(w.radices) {
		for k, row := range rows {
			copy(dst.matrix[dst.at+k*dst.stride:][:w.inside], buffered(row))
		}
		return
	}
	r, left := w.radices[i], w.left[i]
	run := w.set.forward[r]
	if i == len(w.radices)-1 {
		run = w.set.forwardLast[r]
	}
	for len(rows) > 0 {
		first := rows[0] >> left << left
		p.node, p.nodeStep, p.blocks, p.ahead = (height+first)>>left, 1, 1, 0
		p.dst, p.dstStep, p.dstGap = buffered(first), c<<left, c<<(left-r)
		p.src, p.srcStep, p.srcGap, p.run = p.dst, p.dstStep, p.dstGap, p.dstGap
		if i == 0 {
			p.src = w.coeffs
		}
		p.do(run, r)
		n, _ := slices.BinarySearch(rows, first+1<<left)
		w.pick(i+1, height, rows[:n], dst)
		rows, dst.at = rows[n:], dst.at+n*dst.stride
	}
}
