package gpu

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// The masks and salts of a hiding proof (docs/internals/protocol.md, "Hiding"). The host derives them and uploads
// them like traces, so the key of the masks never reaches the GPU. hiding_check.go checks that they take effect.

// workers are those of the host.
func (r *run) workers() device.Device {
	if r.host == nil {
		return device.NewCPU(1)
	}
	return r.host
}

// shipMask fills a view with the beginning of a stream of masks, whose rows are in natural order.
func (r *run) shipMask(v view, purpose mask.Purpose, k system.RoundKind, mat int) {
	m := r.job.Mask(r.workers(), purpose, k, mat, v.height, v.width)
	r.shipped[maskKey{purpose, k, mat}] = r.shipRandom(m, ntt.Natural, v)
}

// shipRandom is ship for masks or salts. It puts the matrix back, and returns its checksum.
func (r *run) shipRandom(m matrix.Matrix, in ntt.Order, v view) checksum {
	defer m.Put()
	r.ship(m, in, v)
	return r.hostChecksum(m)
}

// mask completes the values of a matrix of a hiding proof, which has twice the rows of its table. Unless it is
// a random polynomial, the first half of v's rows is for the table's own values and the random columns. A chunk of the
// quotient must have its own values already.
func (r *run) mask(v view, k system.RoundKind, mat int) {
	n := v.height / 2
	if k == system.Random {
		r.shipMask(v, mask.Polynomial, k, mat)
		return
	}
	r.shipMask(v.rows(0, n).columns(v.width-r.job.Sys.RandomColumns(k), v.width), mask.Columns, k, mat)
	if k == system.Quotient {
		r.maskChunk(v, mat)
	} else { // a random row follows each row, and committed order puts those in the second half
		r.shipMask(v.rows(n, 2*n), mask.Rows, k, mat)
	}
}

// maskChunk turns a chunk q, which has its values on a coset s·H of N points, into q + ((X/s)^N - 1)·t for a
// random polynomial t. That leaves the values on s·H as they are. On the other N points, it subtracts 2·t.
func (r *run) maskChunk(v view, mat int) {
	j, f, n := r.job, r.x.Base, v.height/2
	m := &j.Round(system.Quotient).Mats[mat]
	r.extend(v, j.LogHeights[m.Table], f.One())
	coefficients, t := r.chunkMask(m, mat, n), r.newColumns(n, v.width)
	defer r.free(t.buffer)
	r.shipped[maskKey{mask.Quotient, system.Quotient, mat}] = r.shipRandom(coefficients, ntt.Reversed, t) // which keeps their order
	r.evaluateCoefficients(t, f.Mul(r.chunkShift(m), f.Root(m.LogHeight)))
	r.launch(source.Mask.For(r.x), "subtractTwice", n, v.width, v.rows(n, 2*n), t)
}

// chunkShift is the first point s of the coset on which a chunk has its values.
func (r *run) chunkShift(m *system.Mat) field.Elem {
	f := r.x.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(r.job.LogQuotient(m.Table)), uint64(m.Chunk)))
}

// chunkMask returns the coefficients of a chunk's polynomial t. That of a table's last chunk is the negated sum
// of the others, so that the masks cancel in the quotient. The caller puts the result back.
func (r *run) chunkMask(m *system.Mat, mat, n int) matrix.Matrix {
	draw := func(mat int) matrix.Matrix {
		return r.job.Mask(r.workers(), mask.Quotient, system.Quotient, mat, n, m.Width)
	}
	if m.Chunk < 1<<r.job.Sys.Layout.Tables[m.Table].LogChunks-1 {
		return draw(mat)
	}
	sum := matrix.GetZero(n, m.Width)
	for other := mat - m.Chunk; other < mat; other++ {
		t := draw(other)
		parallel.Blocks(r.workers().For, len(sum.Values), copyWords, func(from, to int) {
			r.x.Base.SubVec(sum.Values[from:to], sum.Values[from:to], t.Values[from:to])
		})
		t.Put()
	}
	return sum
}

// salt fills a view with the salts of one matrix of a tree from the given row on, and returns their checksum.
func (r *run) salt(v view, id shard.TreeID, mat, first int) checksum {
	return r.shipRandom(r.job.SaltRows(r.workers(), id, mat, first, v.height), ntt.Reversed, v)
}

// saltedRows returns a copy of a range's rows of a codeword, each followed by its salt. The caller hashes
// the copy and then calls done, which checks and frees it.
func (r *run) saltedRows(rows view, id shard.TreeID, shards shardRange) (v view, done func()) {
	v = r.newColumns(rows.height, rows.width+r.job.Trees(id).Salt)
	r.arrange(v, rows, 0)
	salts := v.columns(rows.width, v.width)
	shipped := r.salt(salts, id, 0, shards.from*rows.height/shards.count())
	return v, func() {
		r.expect("the salts of a FRI codeword", salts, ntt.Reversed, shipped)
		_, words := lines(rows.height, rows.width)
		r.expect("the values of a FRI codeword", v.columns(0, rows.width), ntt.Reversed, r.deviceChecksum(rows, ntt.Reversed, words))
		r.free(v.buffer)
	}
}
