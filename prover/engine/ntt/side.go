//width:31

package ntt

import "rpp-node/prover/field"

// Every row of a panel lies on a page of its own, and a pass that reads or writes the matrix would
// wait for each. So passes that work in the buffers fetch these rows on the side, half of them each.

// Between these logs of a panel's rows, the next panel is staged. Below, the first two passes are
// needed to fetch this panel's output; above, the buffers no longer fit the caches.
const minStagedLog, maxStagedLog = 14, 16

// input returns where the panel's input is: at src, unless it has been staged.
func (w *worker) input(src view) view {
	w.next = view{}
	if w.followed && w.set.forwardStage != nil && minStagedLog <= w.log && w.log <= maxStagedLog {
		w.next = view{src.matrix, src.at + panelColumns, src.stride}
	}
	if w.staged {
		return w.stage()
	}
	return src
}

// stage is where the input of the next panel waits: the last coset does not need that buffer.
func (w *worker) stage() view { return view{w.values, 0, panelColumns} }

// onTheSide returns the kernel of forward pass i over some rows, and tells it what to fetch. The first
// two passes of a panel's last coset stage the next panel. The last two of the largest radix prefetch the
// rows at dst.
func (w *worker) onTheSide(i, row, rows int, dst view) kernel {
	p, last := &w.p, len(w.radices)-2
	if w.radices[last] < w.set.radix {
		last--
	}
	switch {
	case w.staged && i < 2:
		at := (i<<w.log + row) / 2
		p.later, p.laterStep, p.ahead = w.next.address(at), w.next.stride, copyAhead*w.next.stride
		p.staged = w.stage().address(at)
		return w.set.forwardStage
	case w.set.forwardFetch != nil && w.whole() && w.columns <= lane && (i == last-1 || i == last):
		p.later, p.laterStep = dst.address(row+(i-last+1)*rows/2), dst.stride
		return w.set.forwardFetch
	}
	return w.set.forward[w.radices[i]]
}

// A walk is a rectangle of the matrix that the kernels for AVX-512 prefetch while they compute. For every two vectors
// that they transform, they prefetch one cache line of each walk. Two passes over a tile thus fetch most of a tile
// of the same size. All distances are in bytes.
type walk struct {
	row    uintptr // the address of the current row
	at     int     // the place in that row
	rows   int     // the rows that are left
	run    int     // the length of a row
	stride int
}

// walkOver returns the walk over so many columns and rows of a view. The cache line in which a row begins is left
// out unless the row begins with it, because that line also belongs to the columns before.
func walkOver(v view, columns, rows int) walk {
	return walk{row: v.address(0) + lineBytes - field.WordBytes, rows: rows, run: columns * field.WordBytes, stride: v.stride * field.WordBytes}
}

// prefetch has the next passes fetch so many columns of an input and of an output, which may be the same.
func (w *worker) prefetch(src, dst view, columns int) {
	w.p.walks = [2]walk{walkOver(src, columns, 1<<w.log)}
	if dst.address(0) != src.address(0) {
		w.p.walks[1] = walkOver(dst, columns, 1<<w.log)
	}
	w.walking = true
}

// ahead returns how far ahead a pass prefetches the rows that it reads or writes itself. A worker that uses walks
// leaves that to them, even for its first tile.
func (w *worker) ahead(words int) int {
	if w.walking {
		return 0
	}
	return words
}
