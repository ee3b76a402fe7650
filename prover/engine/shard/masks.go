package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/lookup"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// A proof opens its committed polynomials at some points, and those values could reveal the witness. For a hiding
// (zero-knowledge) proof, the prover therefore mixes randomness (masks) into each secret polynomial before it commits to
// it. The masked polynomial has twice as many values, but still satisfies the constraints:
//
//   - A trace gets random rows between its own rows (maskTrace).
//   - The quotient is committed in pieces, called chunks. Each gets a random term, and these terms cancel when the
//     chunks are recombined (maskQuotient).
//
// Both also get random columns. A participant calls maskedMatrices when it needs the values of a commitment. See
// docs/internals/protocol.md, "Hiding".

// masker computes masked polynomials. The masks come from named pseudorandom streams (Job.Masks), which can be read at
// any offset, so the threads fill their ranges independently.
type masker struct {
	*Job
	dev device.Device
}

// maskStream names the masks of one matrix of a commitment.
func maskStream(purpose mask.Purpose, k system.RoundKind, mat int) mask.Stream {
	return mask.Stream{Purpose: purpose, Commitment: uint8(k), Index: mat}
}

// fill sets dst to the start of a stream.
func (k masker) fill(dst []field.Elem, s mask.Stream) {
	const block = mask.BlockElements
	k.dev.For((len(dst)+block-1)/block, func(a, b int) {
		k.Masks.Fill(dst[a*block:min(b*block, len(dst))], s, a*block)
	})
}

// randomMatrix returns a matrix that holds the start of a stream.
func (k masker) randomMatrix(height, width int, s mask.Stream) matrix.Matrix {
	m := matrix.Get(height, width)
	k.fill(m.Values, s)
	return m
}

// maskTrace sets dst to a trace with random rows and columns. For two rows and one extra column, with ? for a random
// value:
//
//	a b        a b ?
//	c d   ->   ? ? ?
//	           c d ?
//	           ? ? ?
//
// The even rows are the points of the trace domain, so the polynomials through dst agree with the trace there.
func (k masker) maskTrace(dst, trace matrix.Matrix, kind system.RoundKind, mat int) {
	var changes lookup.Changes
	if kind == system.Main {
		changes = k.Renewal.Of(mat)
	}
	extra := dst.Width - trace.Width
	columns := k.randomMatrix(trace.Height(), extra, maskStream(mask.Columns, kind, mat))
	defer columns.Put()
	// The stream is generated in blocks. A piece of rows spans many, so that little is wasted on a partly used block.
	const blocksPerPiece = 16
	piece := min(trace.Height(), max(1, blocksPerPiece*mask.BlockElements/dst.Width)) // in rows
	k.dev.For((trace.Height()+piece-1)/piece, func(a, b int) {
		rows := matrix.Get(piece, dst.Width)
		defer rows.Put()
		for from := a * piece; from < min(b*piece, trace.Height()); from += piece {
			n := min(piece, trace.Height()-from)
			k.Masks.Fill(rows.Rows(0, n).Values, maskStream(mask.Rows, kind, mat), from*dst.Width)
			for i := range n {
				r := from + i
				copy(dst.Row(2*r), changes.Applied(trace.Row(r), r*trace.Width))
				copy(dst.Row(2 * r)[trace.Width:], columns.Row(r))
				copy(dst.Row(2*r+1), rows.Row(i))
			}
		}
	})
}

// maskQuotient masks the chunks of one table's quotient. first is the index of chunk 0 among the commitment's matrices.
//
// A chunk is a polynomial q of degree below N. It belongs to a coset s·H of N points, on which Z = (X/s)^N - 1 vanishes.
// The chunk gets random columns, and then becomes q + Z·t for a random t of degree below N.
//
// The masks t sum to zero, which leaves the quotient unchanged. For example, with two chunks the quotient is a constant
// times q0·Z1 + q1·Z0. Masking adds Z0·Z1·(t0 + t1) to that sum, and t1 = -t0.
//
// dst[c] has 2N rows, whose halves are called low and high. It gets the same form as the chunks, which is one of these:
//
//   - Coefficients, if the quotient is sampled (evaluated at sample points instead of on its domain; see even.go). As
//     q + Z·t = (q - t) + X^N·t/s^N, low is q - t and high is t/s^N.
//   - Otherwise values, on the coset of 2N points through s, in bit-reversed order. Low is q on s·H, where Z is 0. High
//     is q - 2t on the other N points, where Z is -2.
func (k masker) maskQuotient(dst, chunks []matrix.Matrix, first int) {
	f, mats := k.Sys.Ext.Base, k.Round(system.Quotient).Mats[first:]
	n, width, log := chunks[0].Height(), dst[0].Width, ntt.Log(chunks[0].Height())
	coefficients := k.isQuotientSampled(mats[0].Table)
	scales := make([]field.Elem, len(chunks)) // 1/s^N, by chunk

	// Step 1: set low to q. For values, also set high to the coefficients of q.
	device.Each(k.dev, len(chunks), func(c int) {
		shift := k.chunkShift(&mats[c])
		scales[c] = f.Inv(f.Exp2(shift, log))
		k.appendColumns(dst[c], chunks[c], first+c)
		if !coefficients {
			ntt.Interpolate(f, k.dev.For, dst[c].Rows(n, 2*n).Values, dst[c].Rows(0, n).Values, width, log, ntt.Reversed, shift)
		}
	})

	// Step 2: apply the coefficients of t.
	k.eachChunkMask(first, len(chunks), n*width, func(c, at int, t []field.Elem) {
		low, high := dst[c].Values[at:][:len(t)], dst[c].Values[n*width+at:][:len(t)]
		if coefficients {
			f.SubVec(low, low, t)
			f.ScaleVec(high, t, scales[c])
			return
		}
		// Subtract t twice, to get the coefficients of q - 2t.
		f.SubVec(high, high, t)
		f.SubVec(high, high, t)
	})
	if coefficients {
		return
	}

	// Step 3, for values only: evaluate q - 2t on the other N points, which are s·w·H with w^N = -1.
	device.Each(k.dev, len(chunks), func(c int) {
		high := dst[c].Rows(n, 2*n).Values
		ntt.Evaluate(f, k.dev.For, high, high, width, log, f.Mul(k.chunkShift(&mats[c]), f.Root(log+1)), log)
	})
}

// appendColumns sets the first half of dst to a chunk with its random columns. The second half is its scratch memory.
func (k masker) appendColumns(dst, chunk matrix.Matrix, mat int) {
	m := &k.Round(system.Quotient).Mats[mat]
	n, log, extra := chunk.Height(), ntt.Log(chunk.Height()), dst.Width-chunk.Width
	columns := matrix.Matrix{Width: extra, Values: dst.Values[n*dst.Width:][:n*extra]}
	k.fill(columns.Values, maskStream(mask.Columns, system.Quotient, mat))
	coefficients := k.isQuotientSampled(m.Table)
	if coefficients && extra > 0 {
		ntt.Interpolate(k.Sys.Ext.Base, k.dev.For, columns.Values, columns.Values, extra, log, ntt.Natural, k.chunkShift(m))
	}
	parallel.Blocks(k.dev.For, n, copyValuesPerTask, func(from, to int) {
		for r := from; r < to; r++ {
			// A chunk's values are in bit-reversed order, but the random values are drawn in natural order.
			source := r
			if !coefficients {
				source = field.ReverseBits(r, log)
			}
			copy(dst.Row(r), chunk.Row(r))
			copy(dst.Row(r)[chunk.Width:], columns.Row(source))
		}
	})
}

// eachChunkMask generates the mask t of each of a table's chunks, and passes it to use piece by piece. The last chunk's
// mask is minus the sum of the others. elements is the length of one mask, and at is the offset of the piece.
func (k masker) eachChunkMask(first, chunks, elements int, use func(chunk, at int, t []field.Elem)) {
	const piece = mask.BlockElements
	scratch := scratchPool[[]field.Elem]{newValue: func() []field.Elem { return make([]field.Elem, 2*min(piece, elements)) }}
	parallel.Blocks(k.dev.For, elements, piece, func(from, to int) {
		buffer := scratch.take()
		defer scratch.put(buffer)
		for at := from; at < to; at += piece {
			n := min(piece, to-at)
			t, last := buffer[:n], buffer[n:2*n] // last accumulates the negated sum of the other masks
			clear(last)
			for c := range chunks - 1 {
				k.Masks.Fill(t, maskStream(mask.Quotient, system.Quotient, first+c), at)
				k.Sys.Ext.Base.SubVec(last, last, t)
				use(c, at, t)
			}
			use(chunks-1, at, last)
		}
	})
}

// maskedMatrices returns the masked matrices of a commitment. The first call computes them, and frees their sources if
// nothing else needs those. An accelerator, if there is one, computes all sharded matrices. Those stay empty here,
// because the participant may not have their source.
func (p *participant[T]) maskedMatrices(kind system.RoundKind) []matrix.Matrix {
	if made := p.maskedValues[kind]; made != nil {
		return made
	}
	k, mats := masker{p.job, p.dev}, p.job.Round(kind).Mats
	source, isLastUse := p.unmaskedSourceValues(kind)
	out := make([]matrix.Matrix, len(mats))
	onAccelerator := func(mat int) bool { return p.accel != nil && p.job.Sharded(&mats[mat]) }
	for i := range mats {
		if onAccelerator(i) {
			continue
		}
		rowCapacity := 1 << mats[i].LogHeight
		if p.mode == Alone { // Leave space for the LDE in the same buffer.
			rowCapacity = 1 << p.job.LDELog(&mats[i])
		}
		out[i] = matrix.GetWithin(1<<mats[i].LogHeight, rowCapacity, mats[i].Width)
	}
	// Fault in the new buffers' pages in parallel.
	device.Each(p.dev, len(out), func(i int) { memory.ReadyOn(p.dev.For, field.Words(out[i].Values)) })
	for i, m := range mats {
		switch {
		case onAccelerator(i):
		case kind == system.Random: // This commitment has no source: its polynomials are entirely random.
			k.fill(out[i].Values, maskStream(mask.Polynomial, kind, i))
		case kind != system.Quotient:
			k.maskTrace(out[i], source[i], kind, i)
		case m.Chunk == 0: // A table's chunks are adjacent, and are masked together with the first.
			chunkCount := 1 << p.job.Sys.Layout.Tables[m.Table].LogChunks
			end := i + chunkCount
			k.maskQuotient(out[i:end], source[i:end], i)
		}
	}
	// Another goroutine may be reading source to rebuild the traces (recover.go), so freeing source needs the lock.
	defer p.lockTraceForms(kind)()
	if p.accel == nil && isLastUse {
		putAll(source)
		clear(source)
	}
	p.maskedValues[kind] = out
	return out
}
