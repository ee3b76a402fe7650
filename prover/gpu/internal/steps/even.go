package steps

import (
	"rpp-node/prover/engine/shard/sampling"
	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// Under an even plan, the shards evaluate quotients and open matrices on samples of their rows (see package sampling).
// A shard's part of a sampled quotient consists of coefficients, and so do the chunks that come back.

// quotientSamples returns the samples on which the shards evaluate the quotient of a table that is cut, and whether they do so.
func (r *run[T]) quotientSamples(table int) (sampling.Set, bool) {
	j := r.job
	set, ok := sampling.OfQuotient(j.Sys, table, j.LogHeights[table], j.Plan.LogShards)
	return set, ok && j.Plan.Even
}

// matrixSamples returns the samples from which the shards open a matrix that is cut, and whether they do so.
func (r *run[T]) matrixSamples(m *system.Mat) (sampling.Set, bool) {
	set, ok := sampling.OfMatrix(r.job.Sys, m, r.job.Plan.LogShards)
	return set, ok && r.job.Plan.Even
}

// interpolateSamples replaces the values of a quotient on each sample by their coefficients, in natural order.
func (r *run[T]) interpolateSamples(values view, set sampling.Set, rows stripes) {
	f := r.x.Base
	v := r.newColumns(values.height, values.width)
	defer r.Free(v.buffer)
	r.arrange(v, values, 0)
	// Each sample of each column is a column of this view.
	samples := view{buffer: v.buffer, down: 1, across: rows.length, height: rows.length, width: rows.count * v.width}
	r.interpolate(samples)
	inverseShifts := make([]field.Elem, rows.count)
	for i := range inverseShifts {
		inverseShifts[i] = f.Inv(set.Shift(f, rows.shard(i)))
	}
	r.scale(samples, f.Inv(f.FromUint(uint64(samples.height))), inverseShifts...)
	r.arrange(values, v, 0)
}
