package steps

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// The masks and salts of a hiding proof (docs/internals/protocol.md, "Hiding"). The host derives them and uploads
// them, so the key of the masks never reaches the GPU. hiding_check.go checks that they take effect.

// workers are those of the host.
func (r *run[T]) workers() device.Device {
	if r.host == nil {
		return device.NewCPU(1)
	}
	return r.host
}

// masksOf returns the masks of a matrix of a commitment, whose extension is v. The matrix has twice the rows of its table.
// Unless it is a random polynomial, the first half is for the table's own values and the random columns.
func (r *run[T]) masksOf(v view, k system.RoundKind, mat int) randomColumns {
	if !r.job.Sys.Hides() || k == system.Preprocessed {
		return randomColumns{}
	}
	c := randomColumns{columns: v, rows: 1 << r.job.Round(k).Mats[mat].LogHeight}
	drawn := func(p mask.Purpose, to view, in ntt.Order) randomMatrix {
		return randomMatrix{to: to, in: in, stream: mask.Stream{Purpose: p, Commitment: uint8(k), Index: mat}}
	}
	low, high := v.rows(0, c.rows/2), v.rows(c.rows/2, c.rows)
	columns := drawn(mask.Columns, low.columns(v.width-r.job.Sys.RandomColumns(k), v.width), ntt.Natural)
	switch k {
	case system.Random:
		c.mats = []randomMatrix{drawn(mask.Polynomial, v.rows(0, c.rows), ntt.Natural)}
	case system.Quotient:
		c.mats = []randomMatrix{columns}
		if !r.isLastChunk(mat) { // the coefficients keep their order
			c.mats = append(c.mats, drawn(mask.Quotient, high, ntt.Reversed))
		}
	default: // a random row follows each row, and committed order puts those in the second half
		c.mats = []randomMatrix{columns, drawn(mask.Rows, high, ntt.Natural)}
	}
	return c
}

// saltsOf returns the salts that follow a matrix of a commitment, whose extension is v.
func (r *run[T]) saltsOf(v view, k system.RoundKind, mat int) randomColumns {
	salt := gpusize.SaltOf(r.job, k)
	if salt == 0 {
		return randomColumns{}
	}
	return saltColumns(v.columns(v.width, v.width+salt), mask.Stream{Purpose: mask.Salts, Commitment: uint8(k), Index: mat}, 0)
}

// saltColumns returns whole columns that hold a stream of salts from the given row on.
func saltColumns(v view, s mask.Stream, first int) randomColumns {
	salts := randomMatrix{to: v, in: ntt.Reversed, stream: s, first: first * v.width}
	return randomColumns{columns: v, rows: v.height, mats: []randomMatrix{salts}}
}

// maskChunk turns a chunk q, which has its values on a coset s·H of N points, into q + ((X/s)^N - 1)·t for a
// random polynomial t. That leaves the values on s·H as they are. On the other N points, it subtracts 2·t.
func (r *run[T]) maskChunk(v view, mat int) {
	j, f, n := r.job, r.x.Base, v.height/2
	m, t := &j.Round(system.Quotient).Mats[mat], r.chunkMask(v.rows(n, 2*n), mat)
	defer r.Free(t.buffer)
	r.extend(v, j.LogHeights[m.Table], f.One())
	r.evaluateCoefficients(t, f.Mul(r.chunkShift(m), f.Root(m.LogHeight)))
	r.subtractTwice(v.rows(n, 2*n), t)
}

// chunkShift is the first point s of the coset on which a chunk has its values.
func (r *run[T]) chunkShift(m *system.Mat) field.Elem {
	f := r.x.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(r.job.LogQuotient(m.Table)), uint64(m.Chunk)))
}

func (r *run[T]) isLastChunk(mat int) bool {
	m := &r.job.Round(system.Quotient).Mats[mat]
	return m.Chunk == 1<<r.job.Sys.Layout.Tables[m.Table].LogChunks-1
}

// chunkMask returns a new matrix with the coefficients of a chunk's polynomial t, which lie in the view placed. That of a
// table's last chunk is instead the negated sum of the others, so that the masks cancel in the quotient. It must be called
// for a table's chunks in order.
func (r *run[T]) chunkMask(placed view, mat int) view {
	if r.isLastChunk(mat) {
		return r.maskSum
	}
	if r.job.Round(system.Quotient).Mats[mat].Chunk == 0 {
		r.beginMaskSum(placed.height, placed.width)
	}
	t := r.newColumns(placed.height, placed.width)
	r.arrange(t, placed, 0)
	r.mask.subtract(subtractArgs{m: r.maskSum, t: t})
	return t
}

// beginMaskSum allocates maskSum, and sets it to zero.
func (r *run[T]) beginMaskSum(height, width int) {
	r.maskSum = r.newColumns(height, width)
	r.wipe(r.maskSum)
}

func (r *run[T]) subtractTwice(from, t view) {
	r.mask.subtractTwice(subtractTwiceArgs{m: from, t: t})
}

// saltedRows returns a copy of a range's rows of a codeword, each followed by its salt. The caller hashes
// the copy and then calls done, which checks and frees it.
func (r *run[T]) saltedRows(rows view, id shard.TreeID, shards shardRange) (v view, done func()) {
	v = r.newColumns(rows.height, rows.width+r.job.Trees(id).Salt)
	r.FenceIfBusy(v.buffer)
	stream := mask.Stream{Purpose: mask.Salts, Commitment: mask.Folding, Index: id.Index}
	salts := saltColumns(v.columns(rows.width, v.width), stream, shards.from*rows.height/shards.count())
	r.arrange(v, rows, 0)
	shipped := r.uploadRandom(salts)[0]
	r.placeRandom(salts)
	return v, func() {
		r.expect("the salts of a FRI codeword", salts.columns, ntt.Reversed, shipped)
		_, cells := lines(rows.height, rows.width)
		r.expect("the values of a FRI codeword", v.columns(0, rows.width), ntt.Reversed, r.deviceChecksum(rows, ntt.Reversed, cells))
		r.Free(v.buffer)
	}
}
