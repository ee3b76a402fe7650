package ntt

import "rpp-node/prover/goldilocks/field"

// A transform works on matrices of 2^log rows, which it divides into 2^top blocks of consecutive rows. If top
// is log, each block is one row, and the strips do all the work.
type transform struct {
	f               *field.Field
	each            For
	width, log, top int
}

// A coset is the place for the values on shift·H.
type coset struct {
	rows  []field.Elem
	shift field.Elem
}

// A source is a matrix whose strips give coefficients.
type source struct {
	rows []field.Elem
	read func(w *worker, strip view) // sets the worker's coefficients
}

func newTransform(f *field.Field, each For, width, log int) *transform {
	return &transform{f, each, width, log, topLog(log)}
}

// blockElems is the size of a block.
func (t *transform) blockElems() int { return t.width << (t.log - t.top) }

// strip is the view of the elements from at on of every block.
func (t *transform) strip(rows []field.Elem, at int) view { return view{rows, at, t.blockElems()} }

// panel is the view of the columns from at on of one block.
func (t *transform) panel(rows []field.Elem, block, at int) view {
	return view{rows, block*t.blockElems() + at, t.width}
}

// coefficients is the source for a matrix of coefficients.
func (t *transform) coefficients(rows []field.Elem) source { return source{rows, (*worker).load} }

// interpolation is the source for the values on from·H. It runs the inverse layers within the blocks at once,
// and keeps their output in middle, which may be values.
func (t *transform) interpolation(middle, values []field.Elem, in Order, from field.Elem) source {
	if t.top < t.log && t.width > 0 {
		t.interpolateBlocks(middle, values, in, from)
		values, in = middle, Reversed
	}
	shift := t.f.Exp2(t.f.Inv(from), t.log-t.top)
	return source{values, func(w *worker, strip view) {
		w.useTree(shift, true)
		w.interpolate(strip, in, view{})
		w.scale(t.log)
	}}
}

// interpolateBlocks runs the inverse layers within each block, without their scale.
func (t *transform) interpolateBlocks(dst, values []field.Elem, in Order, from field.Elem) {
	// In natural order, the rows of a block lie in all the other blocks, and narrow rows share their cache lines.
	if in == Natural && (&dst[0] == &values[0] || t.width < lane) {
		t.reverse(dst, values)
		values, in = dst, Reversed
	}
	input := func(block, at int) view {
		if in == Natural {
			return view{values, field.ReverseBits(block, t.top)*t.width + at, t.width << t.top}
		}
		return t.panel(values, block, at)
	}
	shift, root := t.f.Inv(from), t.f.RootInv(t.log)
	t.tiles(t.log-t.top, 1, 1<<t.top, t.width, input, func(w *worker, block, at int) {
		w.useTree(subcoset(t.f, shift, root, t.top, block), true)
		w.interpolate(input(block, at), in, t.panel(dst, block, at))
	})
}

// strips calls body for every strip, with a worker that holds its coefficients.
func (t *transform) strips(src source, body func(w *worker, at int)) {
	input := func(_, at int) view { return t.strip(src.rows, at) }
	t.tiles(t.top, 2, 1, t.blockElems(), input, func(w *worker, _, at int) {
		src.read(w, input(0, at))
		body(w, at)
	})
}

// evaluate sets the cosets to the values of the source's polynomials. The source may be one of the cosets.
func (t *transform) evaluate(out []coset, src source) {
	t.evaluateStrips(out, src)
	t.evaluateBlocks(len(out)<<t.top, func(i int) (coset, int) { return out[i>>t.top], i & (1<<t.top - 1) })
}

// evaluateStrips runs the forward layers between the blocks of each coset.
func (t *transform) evaluateStrips(out []coset, src source) {
	t.strips(src, func(w *worker, at int) {
		for _, c := range out {
			w.useTree(t.f.Exp2(c.shift, t.log-t.top), false)
			w.evaluate(view{}, t.strip(c.rows, at))
		}
	})
}

// evaluateBlocks runs the forward layers within so many blocks. The function pick says which block is number i.
func (t *transform) evaluateBlocks(count int, pick func(i int) (c coset, block int)) {
	if t.top == t.log {
		return
	}
	rows := func(i, at int) view {
		c, block := pick(i)
		return t.panel(c.rows, block, at)
	}
	t.tiles(t.log-t.top, 1, count, t.width, rows, func(w *worker, i, at int) {
		c, block := pick(i)
		w.useTree(subcoset(t.f, c.shift, t.f.Root(t.log), t.top, block), false)
		w.evaluate(rows(i, at), rows(i, at))
	})
}

// tiles divides count matrices of 2^log rows and the given width into tiles, and calls body for each with a
// worker that has so many buffers. Meanwhile the kernels prefetch the input of the next tile.
func (t *transform) tiles(log, buffers, count, width int, input func(i, at int) view, body func(w *worker, i, at int)) {
	cut := newCut(log, width)
	t.each(count*cut.count, func(from, to int) {
		w := getWorker(t.f, log, buffers)
		defer w.put()
		for n := from; n < to; n++ {
			if next := n + 1; next < count*cut.count {
				at, columns := cut.tile(next % cut.count)
				w.p.prefetch(input(next/cut.count, at), columns, 1<<log)
			}
			at, columns := cut.tile(n % cut.count)
			w.columns = columns
			body(w, n/cut.count, at)
		}
	})
}
