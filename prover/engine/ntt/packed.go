//width:31

package ntt

import (
	"math/bits"

	"rpp-node/prover/field"
)

// A panel whose columns do not fill whole vectors is packed: the buffers hold its rows without padding. A butterfly
// joins runs of consecutive rows with one twiddle factor, so these runs fill the vectors in all passes but the pass at the
// leaves. That pass reads a whole vector for each row, and writes padded rows to a small buffer.

// paddedRows is how many rows the pass at the leaves of a packed panel makes at a time.
const paddedRows = 256

// pack makes the worker's last panel a packed panel, unless it is whole or too short.
func (w *worker) pack() {
	leaves := max(2, Log(w.set.lanes)-bits.TrailingZeros(uint(w.inside)))
	if w.whole() || w.log < leaves+2 {
		return
	}
	w.padded = make([]field.Elem, w.columns<<min(w.log, Log(paddedRows)))
	w.columns = w.inside
	w.setRadices(append(radices(w.log-leaves, w.set.radix), leaves))
}

func (w *worker) packed() bool { return w.padded != nil }

// leaves runs the pass at the leaves of a packed panel, for consecutive blocks that begin at a node and a row.
// The buffer src has space for padded rows, so the vector of the last row lies within it.
func (w *worker) leaves(k kernel, node, blocks, row int, src []field.Elem, dst view) {
	p, r, c, padded := &w.p, w.radices[len(w.radices)-1], w.columns, bufferColumns(w.inside)
	p.srcStep, p.srcGap, p.dstStep, p.dstGap = c<<r, c, padded<<r, padded
	p.run, p.nodeStep, p.ahead = padded, 1, 0
	for done := 0; done < blocks; done += paddedRows >> r {
		n, first := min(blocks-done, paddedRows>>r), row+done<<r
		p.src, p.dst, p.node, p.blocks = src[first*c:], w.padded, node+done, n
		k(p)
		copyColumns(view{dst.matrix, dst.at + first*dst.stride, dst.stride}, view{w.padded, 0, padded}, c, n<<r)
	}
}
