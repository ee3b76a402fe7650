package ntt

import "rpp-node/prover/goldilocks/field"

// cacheElems is the size of the part of a tile that is swept pass by pass. Larger parts are finished one child
// after the other, so that the passes below find them in a near cache.
const cacheElems = 4 << 10

// layersAt is the number of layers of the pass over blocks of 2^left rows. An odd layer comes just above the leaves.
func layersAt(left int) int {
	if left == 3 {
		return 1
	}
	return min(left, 2)
}

// staged reports whether the kernels cannot use the rows of a matrix where they are, because they do not fill
// whole vectors. The passes above the leaves join runs of consecutive rows, which fill them all the same. Unless it
// works on pairs, the pass at the leaves takes one vector for each row. It writes the rows in ascending order, so
// that each overwrites the surplus lanes of the one before.
func (w *worker) staged(v view) bool {
	return w.columns%w.set.narrowest().lanes != 0 && !(w.paired() && v.stride == 2)
}

// paired reports whether the pass at the leaves works on pairs of blocks.
func (w *worker) paired() bool { return w.columns == 2 && w.set.lanes > 1 }

// buffer is the view of one of the worker's buffers.
func (w *worker) buffer(b []field.Elem) view { return view{b, 0, w.columns} }

// readable returns a matrix's rows in a form that the kernels can read.
func (w *worker) readable(src view) view {
	if !w.staged(src) {
		return src
	}
	copyColumns(w.buffer(w.staging), src, w.columns, 1<<w.log)
	return w.buffer(w.staging)
}

// write calls fill with a place that the kernels can write, and which ends up at dst.
func (w *worker) write(dst view, fill func(view)) {
	if !w.staged(dst) {
		fill(dst)
		return
	}
	fill(w.buffer(w.staging))
	copyColumns(dst, w.buffer(w.staging), w.columns, 1<<w.log)
}

// load sets the coefficients to the rows of a matrix.
func (w *worker) load(src view) {
	w.sweep(load, 0, w.log, 1, 1, 0, w.readable(src), w.buffer(w.coeffs))
}

// store copies the coefficients to a matrix.
func (w *worker) store(dst view) {
	w.write(dst, func(dst view) { w.sweep(store, 0, w.log, 1, 1, 0, w.buffer(w.coeffs), dst) })
}

// scale divides the coefficients by 2^log, which also makes their limbs small again.
func (w *worker) scale(log int) {
	w.p.scaleLog = log
	w.sweep(scale, 0, w.log, 1, 1, 0, w.buffer(w.coeffs), w.buffer(w.coeffs))
}

// interpolate runs the inverse layers on the rows of src. The output goes to dst, or stays in the buffer of the
// coefficients if dst is no matrix.
func (w *worker) interpolate(src view, in Order, dst view) {
	if in == Natural {
		for r := range 1 << w.log {
			copy(w.staging[field.ReverseBits(r, w.log)*w.columns:][:w.columns], src.matrix[src.at+r*src.stride:])
		}
		src = w.buffer(w.staging)
	} else {
		src = w.readable(src)
	}
	if dst.matrix == nil {
		w.join(inverse4, w.log, 1, 1, 0, src, w.buffer(w.coeffs))
		return
	}
	w.write(dst, func(dst view) { w.join(inverseLast, w.log, 1, 1, 0, src, dst) })
}

// join runs the inverse layers of consecutive blocks of 2^left rows, the first of which has the given node and
// begins at the given row. The last pass is of kind k and writes to dst.
func (w *worker) join(k kind, left, node, blocks, row int, src, dst view) {
	r, tile := layersAt(left), w.buffer(w.coeffs)
	switch {
	case r == left:
		w.sweep(inverseFirst, r, left, node, blocks, row, src, dst)
		return
	case blocks<<left*w.columns <= cacheElems:
		w.join(inverse4, left-r, node<<r, blocks<<r, row, src, tile)
	default:
		for i := range blocks << r {
			w.join(inverse4, left-r, node<<r+i, 1, row+i<<(left-r), src, tile)
		}
	}
	if r == 1 {
		k = inverse2
	}
	w.sweep(k, r, left, node, blocks, row, tile, dst)
}

// evaluate runs the forward layers on the rows of src, or on the coefficients if src is no matrix.
func (w *worker) evaluate(src, dst view) {
	first := forward4
	if src.matrix == nil {
		src = w.buffer(w.coeffs)
	} else {
		first, src = forwardFirst, w.readable(src)
	}
	w.write(dst, func(dst view) { w.split(first, w.log, 1, 1, 0, src, dst) })
}

// split is the opposite of join. Its first pass is of kind k and reads src.
func (w *worker) split(k kind, left, node, blocks, row int, src, dst view) {
	r, tile := layersAt(left), w.buffer(w.values)
	if r == left {
		w.sweep(forwardLast, r, left, node, blocks, row, src, dst)
		return
	}
	if r == 1 {
		k = forward2
	}
	w.sweep(k, r, left, node, blocks, row, src, tile)
	if blocks<<left*w.columns <= cacheElems {
		w.split(forward4, left-r, node<<r, blocks<<r, row, tile, dst)
		return
	}
	for i := range blocks << r {
		w.split(forward4, left-r, node<<r+i, 1, row+i<<(left-r), tile, dst)
	}
}

// sweep runs one pass of r layers over consecutive blocks of 2^left rows. If the rows of src or dst are not
// contiguous, either the blocks are leaves or there is only one block.
func (w *worker) sweep(k kind, r, left, node, blocks, row int, src, dst view) {
	if r == left && w.paired() {
		w.sweepPairs(k, node, blocks, row, src, dst)
		return
	}
	p, c, rest := &w.p, w.columns, left-r
	p.layers, p.node, p.nodeStep, p.blocks, p.run = r, node, 1, blocks, c<<rest
	p.srcGap, p.srcStep = src.stride<<rest, src.stride<<left
	p.dstGap, p.dstStep = dst.stride<<rest, dst.stride<<left
	if rest > 0 && (src.stride != c || dst.stride != c) {
		p.nodeStep, p.blocks, p.run = 0, 1<<rest, c
		p.srcStep, p.dstStep = src.stride, dst.stride
	}
	set, narrow := w.set, w.set.narrowest()
	if p.run&(set.lanes-1) != 0 {
		if p.run += -p.run & (narrow.lanes - 1); p.run&(set.lanes-1) != 0 {
			set = narrow
		}
	}
	// The kernels check no bounds, so these slices do.
	p.src = src.matrix[src.at+row*src.stride:][:(p.blocks-1)*p.srcStep+(1<<r-1)*p.srcGap+p.run]
	p.dst = dst.matrix[dst.at+row*dst.stride:][:(p.blocks-1)*p.dstStep+(1<<r-1)*p.dstGap+p.run]
	set.kernels[k](p)
}

// sweepPairs is sweep for an even number of leaves with two columns. The kernels take them as one run, in which
// each pair of blocks has one vector.
func (w *worker) sweepPairs(k kind, node, blocks, row int, src, dst view) {
	p, kernels := &w.p, &w.set.narrowest().kernels
	p.node, p.blocks, p.run = node, 1, 2*blocks
	p.src, p.dst = src.matrix[src.at+2*row:][:8*blocks], dst.matrix[dst.at+2*row:][:8*blocks]
	if k == forwardLast {
		kernels[forwardPairs](p)
	} else {
		kernels[inversePairs](p)
	}
}
