//width:31

package ntt

import (
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/scratch"
)

const (
	// blockWorkers is the fewest workers for which a matrix is extended in blocks.
	blockWorkers = 8
	// A block has 2^logBlockRows rows, unless that gives fewer than 2^minTopLog or more than 2^maxTopLog blocks.
	logBlockRows, minTopLog, maxTopLog = 10, 3, 8
	// minBlockedLog is the log of the fewest rows that are divided into blocks.
	minBlockedLog = 10
	// stripColumns words of every block are transformed together by the top layers.
	stripColumns = 4 * lane
	// taskWords is about how many words a task copies or transforms at least.
	taskWords = 16 << 10
)

// InBlocks reports whether ExtendInBlocks is faster than ExtendCosets on so many workers, for a matrix
// of 2^log rows: it has too few panels to keep them busy.
func InBlocks(width, log, workers int) bool {
	return workers >= blockWorkers && log >= minBlockedLog && width > 0 && Panels(width) < 2*workers
}

// Occupies reports whether Evaluate keeps so many workers busy with a matrix of 2^log rows.
func Occupies(width, log, workers int) bool { return !InBlocks(width, log, workers) }

// topLog is the log of the number of blocks of 2^log rows.
func topLog(log int) int { return min(max(log-logBlockRows, minTopLog), maxTopLog) }

// BlockBytes is the memory that each worker of ExtendInBlocks takes from the Go heap.
func BlockBytes(log int) int {
	top := topLog(log)
	return field.WordBytes * max(panelColumns<<(log-top), 2*stripColumns<<top)
}

// ExtendInBlocks is ExtendCosets in many small tasks, for a matrix for which InBlocks can be true. It
// needs no buffer of a panel's height, but passes over the matrix three times.
//
// The top layers of the factor tree combine rows that lie in different blocks, and the subtree below
// each of their leaves works within one block. So the first loop interpolates each block by itself.
// The second loop regards each block as one long row, and runs the top layers of the inverse transform
// and of every coset's forward transform. The third loop evaluates each block of each coset.
func ExtendInBlocks(f *field.Field, each For, cosets [][]field.Elem, values []field.Elem, width, log int, in Order, from, shift field.Elem) {
	e := &blocked{f: f, each: each, width: width, log: log, top: topLog(log), tile: panelColumns, strip: stripColumns}
	e.borrow = func(use func([]field.Elem)) {
		store := blockBuffers.Get(BlockBytes(log))
		defer store.Put()
		use(scratch.Slice[field.Elem](store))
	}
	e.extend(cosets, values, in, from, shift)
}

// extend writes the cosets that are not nil.
func (e *blocked) extend(cosets [][]field.Elem, values []field.Elem, in Order, from, shift field.Elem) {
	wanted, given := missingCosets(e.f, cosets, values, e.log, in, from, shift)
	memory.ReadyOn(e.each, field.Words(given))
	e.each((len(given)+taskWords-1)/taskWords, func(a, b int) {
		copy(given[a*taskWords:min(b*taskWords, len(given))], values[a*taskWords:])
	})
	if wanted == nil {
		return
	}
	for _, k := range wanted {
		memory.ReadyOn(e.each, field.Words(cosets[k]))
	}
	e.inverse, e.forward = extensionTrees(e.f, e.log, Log(len(cosets)), from, shift)
	// In natural order, the input of a block lies all over the matrix, so its output needs another place.
	middle := cosets[wanted[len(wanted)-1]]
	if &middle[0] == &values[0] && in == Natural {
		e.reverse(middle)
		in = Reversed
	}
	e.interpolate(middle, values, in)
	e.across(cosets, wanted, middle)
	e.evaluate(cosets, wanted)
}

// blocked is an extension in 2^top blocks.
type blocked struct {
	f                *field.Field
	each             For
	width, log, top  int
	inverse, forward []twiddle
	// A tile is so many columns of one block, and a strip is so many words of every block. Both are multiples of lane.
	tile, strip int
	// prefetches says that each tile or strip is prefetched while the one before it is computed.
	prefetches bool
	// borrow lends a task the memory for one tile or two strips.
	borrow func(use func(store []field.Elem))
}

// blockWords is the size of a block.
func (e *blocked) blockWords() int { return e.width << (e.log - e.top) }

var blockBuffers scratch.Pool

// work calls body with a worker that has so many buffers of 2^log rows.
func (e *blocked) work(log, columns, buffers int, body func(w *worker)) {
	e.borrow(func(store []field.Elem) { body(newWorker(e.f, log, store[:buffers*columns<<log], buffers)) })
}

// tiles calls body for every tile of so many blocks. The tiles of a block follow each other, because
// they share cache lines. The columns that do not fill a vector have their own tile, because they need a slower copy.
// places returns where a tile lies in the input and in the output, which are prefetched during the tile before it.
func (e *blocked) tiles(blocks int, places func(block, at int) (src, dst view), body func(w *worker, block int, src, dst view)) {
	rest := e.width % lane
	whole := e.width - rest
	wide := (whole + e.tile - 1) / e.tile // the tiles of a block that fill their vectors
	count := wide + min(rest, 1)
	e.each(blocks*count, func(from, to int) {
		e.work(e.log-e.top, e.tile, 1, func(w *worker) {
			for i := from; i < to; i++ {
				at := i % count * e.tile
				if at < whole {
					w.inside = min(whole-at, e.tile)
					w.columns = w.inside
				} else {
					at = whole
					w.inside, w.columns = rest, bufferColumns(rest)
				}
				next := i + 1
				if next%count == wide { // The tile of the last few columns is too short to prefetch another tile.
					next++
				}
				if e.prefetches && at < whole && next < to {
					first := next % count * e.tile
					src, dst := places(next/count, first)
					w.prefetch(src, dst, min(e.width-first, e.tile))
				}
				src, dst := places(i/count, at)
				body(w, i/count, src, dst)
			}
		})
	})
}

// reverse puts the rows of a matrix in bit-reversed order.
func (e *blocked) reverse(rows []field.Elem) {
	e.each(1<<e.top, func(from, to int) {
		held := make([]field.Elem, e.width)
		for r := from << (e.log - e.top); r < to<<(e.log-e.top); r++ {
			if other := field.ReverseBits(r, e.log); r < other {
				a, b := rows[r*e.width:][:e.width], rows[other*e.width:][:e.width]
				copy(held, a)
				copy(a, b)
				copy(b, held)
			}
		}
	})
}

// interpolate sets each block of dst to the remainder of the polynomials at its node of the tree.
func (e *blocked) interpolate(dst, values []field.Elem, in Order) {
	last := make([]func() []twiddle, 1<<e.top)
	for b := range last {
		last[b] = sync.OnceValue(func() []twiddle { return lastNodesBelow(e.f, e.log-e.top, e.inverse, 1<<e.top+b) })
	}
	places := func(b, at int) (from, to view) {
		to = view{dst, b*e.blockWords() + at, e.width}
		if in == Natural {
			return view{values, field.ReverseBits(b, e.top)*e.width + at, e.width << e.top}, to
		}
		return view{values, to.at, e.width}, to
	}
	e.tiles(1<<e.top, places, func(w *worker, b int, from, to view) {
		w.root = 1<<e.top + b
		w.interpolate(from, in, e.inverse, last[b](), to)
	})
}

// across turns the remainders in middle, which may be a coset, into those of the wanted cosets.
func (e *blocked) across(cosets [][]field.Elem, wanted []int, middle []field.Elem) {
	last, stride := lastNodes(e.f, e.top, e.inverse), e.blockWords()
	words := max(1, taskWords>>e.top/e.strip) * e.strip // of each block, for a task
	e.each((stride+words-1)/words, func(from, to int) {
		e.work(e.top, e.strip, 2, func(w *worker) {
			for at := from * words; at < min(to*words, stride); at += e.strip {
				w.inside = min(e.strip, stride-at) // The last strip may be narrower, and the kernels check no bounds.
				w.columns = w.inside
				if next := (view{middle, at + e.strip, stride}); e.prefetches && next.at < min(to*words, stride) {
					w.prefetch(next, next, min(e.strip, stride-next.at))
				}
				w.interpolate(view{middle, at, stride}, Reversed, e.inverse, last, view{})
				for _, k := range wanted {
					w.evaluate(view{cosets[k], at, stride}, e.forward, len(cosets)+k, w.values)
				}
			}
		})
	})
}

// evaluate replaces the remainder in each block of the wanted cosets by its values.
func (e *blocked) evaluate(cosets [][]field.Elem, wanted []int) {
	places := func(i, at int) (src, dst view) {
		k, b := wanted[i>>e.top], i&(1<<e.top-1)
		rows := view{cosets[k][b*e.blockWords():][:e.blockWords()], at, e.width}
		return rows, rows
	}
	e.tiles(len(wanted)<<e.top, places, func(w *worker, i int, rows, _ view) {
		k, b := wanted[i>>e.top], i&(1<<e.top-1)
		w.evaluateInPlace(rows, e.forward, (len(cosets)+k)<<e.top+b)
	})
}
