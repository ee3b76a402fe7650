package shard

import (
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// chunkValues returns a chunk of the quotient from results that have its table's values one after
// another: chunk c is committed rows [br(c)·N, (br(c)+1)·N). They are lent where one result has them all.
func chunkValues[T field.Element](j *Job, m *system.Mat, results []ResultOf[T]) (values []T) {
	n := 1 << j.LogHeights[m.Table]
	skip := field.ReverseBits(m.Chunk, j.Sys.Layout.Tables[m.Table].LogChunks) * n
	for _, r := range results {
		v := r.Values[m.Table]
		from := min(skip, len(v))
		skip -= from
		if v = v[from:min(len(v), from+n-len(values))]; len(v) == n {
			return v
		}
		if len(v) > 0 {
			values = append(slices.Grow(values, n-len(values)), v...)
		}
	}
	return values
}

// chunksOf makes those of the quotient, for Seen, from what all shards have evaluated; of a table that the
// results lack they are empty. They may lie in the results' Values.
func chunksOf[T field.Element](j *Job, dev device.Device, results []ResultOf[T]) (chunks []matrix.Matrix) {
	results = inChunkOrder(j, dev, results)
	for _, m := range j.Round(system.Quotient).Mats {
		chunks = append(chunks, codewordRows(dev.For, field.Over[T](j.Sys.Ext), chunkValues(j, &m, results), 0))
	}
	return chunks
}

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

// restoreChunks evaluates the chunks again that an accelerator had kept when it failed.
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

// chunkShift is the first point of the coset g·w^c·H on which chunk c of a quotient has its values.
func (j *Job) chunkShift(m *system.Mat) field.Elem {
	f := j.Sys.Ext.Base
	return f.Mul(f.Generator(), f.Exp(f.Root(j.LogQuotient(m.Table)), uint64(m.Chunk)))
}
