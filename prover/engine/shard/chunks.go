package shard

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// A table's quotient polynomial can have a higher degree than its trace columns, so it is committed to in chunks, each
// with as many values as the trace has rows (N). The quotient is computed in other pieces, however: in the Evaluate
// step, each shard (a range of rows) returns the values on its part of the quotient domain. This file regroups those
// results into chunks. The coordinator calls Split between the Evaluate step and the commitment to the quotient.
//
// Without Plan.Even, the results, laid end to end, cover the quotient domain in bit-reversed order. Each chunk is then
// one contiguous run: chunk c begins at position rev(c)·N, where rev reverses the bits of c. With N = 4, four chunks
// and two results:
//
//	positions   0-3   4-7   8-11   12-15
//	chunk       0     2     1      3
//	result      0     0     1      1
//
// With eight results of two values each, chunk 1 would instead be joined from results 4 and 5.

// Split divides the results of the Evaluate step into chunks, which it keeps and returns. Later steps take them as
// their input Seen.Chunks.
//
// A participant that does every shard itself (alone), or that recomputes rows to save memory (frugal), copies the
// chunks into buffers of its own, so that it may overwrite and free them. Any other participant only reads its chunks,
// so they may alias the results.
func (p *participant[T]) Split(results []ResultOf[T]) []matrix.Matrix {
	j := p.job
	if p.mode != Alone && p.mode != Frugal {
		p.chunks = chunksOf(j, p.dev, results)
		return slices.Clone(p.chunks)
	}
	mats := j.Round(system.Quotient).Mats
	p.chunks, p.ownsChunks = make([]matrix.Matrix, len(mats)), true
	device.Each(p.dev, len(mats), func(i int) {
		log := j.LogHeights[mats[i].Table]
		p.chunks[i] = matrix.GetWithin(1<<log, p.rowCapacity(log), j.Sys.Ext.D)
		packCoefficients(p.dev.For, p.chunks[i].Values, chunkValues(j, &mats[i], results), j.Sys.Ext.D)
	})
	return slices.Clone(p.chunks)
}

// chunkValues returns the values of the chunk m, from results that are in the order above. If one result holds the
// whole chunk, the returned slice aliases that result.
func chunkValues[T field.Element](j *Job, m *system.Mat, results []ResultOf[T]) (values []T) {
	n := 1 << j.LogHeights[m.Table]
	skip := field.ReverseBits(m.Chunk, j.Sys.Layout.Tables[m.Table].LogChunks) * n
	for _, r := range results {
		// Drop the values before the chunk, and then take at most as many as the chunk still lacks.
		v := r.Values[m.Table]
		from := min(skip, len(v))
		skip -= from
		v = v[from:min(len(v), from+n-len(values))]
		if len(v) == n {
			return v
		}
		if len(v) > 0 {
			values = append(slices.Grow(values, n-len(values)), v...)
		}
	}
	return values
}

// chunksOf returns the chunks of all tables as matrices, from the results of all shards. A chunk may alias the results'
// Values. It is empty if the results lack its table, as when an accelerator (a GPU) has kept the values.
func chunksOf[T field.Element](j *Job, dev device.Device, results []ResultOf[T]) (chunks []matrix.Matrix) {
	results = inChunkOrder(j, dev, results) // Plan.Even gives the shards other parts of the domain than shown above.
	for _, m := range j.Round(system.Quotient).Mats {
		chunks = append(chunks, codewordRows(dev.For, field.Over[T](j.Sys.Ext), chunkValues(j, &m, results), 0))
	}
	return chunks
}

// restoreChunks fills in the empty chunks after the accelerator has failed. Only the accelerator held their values, so
// the CPU repeats the Evaluate step for all shards.
func (p *participant[T]) restoreChunks() {
	p.accelKeptQuotient = false
	shards := make([]int, p.job.Shards())
	for shard := range shards {
		shards[shard] = shard
	}
	for i, chunk := range chunksOf(p.job, p.dev, p.evaluate(shards)) {
		if len(p.chunks[i].Values) == 0 {
			p.chunks[i] = chunk
		}
	}
}

// chunkShift returns where the chunk m lies in the quotient domain. That domain is the union of one coset of the trace
// domain H for each chunk. Chunk c has the values on g·w^c·H, and its shift is g·w^c. Here g is the field's generator,
// and w is a root of unity whose order is the size of the quotient domain.
func (j *Job) chunkShift(m *system.Mat) field.Elem {
	f := j.Sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(j.LogQuotient(m.Table)), uint64(m.Chunk)))
}
