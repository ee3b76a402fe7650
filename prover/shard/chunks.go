package shard

import (
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// A table's quotient is committed to as several chunks, each with as many values as the trace has rows (N). This file
// assembles the chunks from the results of the Evaluate step, in which each shard (a range of rows) evaluates the
// constraints on its part of the quotient domain.

// chunkValues returns the values of the chunk m. The results hold consecutive ranges of the table's quotient domain in
// bit-reversed order, so chunk c is the rows [rev(c)·N, (rev(c)+1)·N). Four chunks, for example, lie in the order 0, 2,
// 1, 3. If one result holds the whole chunk, the returned slice aliases that result.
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

// chunksOf returns the chunks, in the form in which later steps carry them (Seen.Chunks), from the results of all
// shards. The chunks of a table that the results lack are empty. A chunk may alias the results' Values.
func chunksOf[T field.Element](j *Job, dev device.Device, results []ResultOf[T]) (chunks []matrix.Matrix) {
	results = inChunkOrder(j, dev, results)
	for _, m := range j.Round(system.Quotient).Mats {
		chunks = append(chunks, codewordRows(dev.For, field.Over[T](j.Sys.Ext), chunkValues(j, &m, results), 0))
	}
	return chunks
}

// Split divides the quotient values in the results of the Evaluate step into chunks, which it keeps and returns. If the
// participant does every shard itself (alone) or recomputes rows to save memory (frugal), it copies the chunks into
// buffers of its own, so that it may overwrite and free them. Otherwise the chunks may alias the results.
func (p *participant[T]) Split(results []ResultOf[T]) []matrix.Matrix {
	j := p.job
	if !p.alone && !p.frugal {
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

// restoreChunks recomputes on the CPU the chunks that were lost because only a failed accelerator held them.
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

// chunkShift is the first point of the coset g·w^c·H on which chunk c of a quotient has its values. g is the field's
// generator, H is the trace domain, and the order of w is the size of the quotient domain.
func (j *Job) chunkShift(m *system.Mat) field.Elem {
	f := j.Sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(j.LogQuotient(m.Table)), uint64(m.Chunk)))
}
