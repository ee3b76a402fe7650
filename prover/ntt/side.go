//width:31

package ntt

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
