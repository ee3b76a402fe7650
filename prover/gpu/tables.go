package gpu

import (
	"slices"

	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
)

// permutationInputs is the width of the Poseidon2 permutation whose tables the GPU computes.
const permutationInputs = 16

// FillsPermutations implements shard.PermutingAccelerator.
func (d *Device) FillsPermutations(f *field.Field) bool {
	return slices.ContainsFunc(source.Extensions(), func(x *field.Ext) bool { return x.Base == f })
}

// shipTrace puts the trace of a table into the first rows of the views, in committed order. If the host has
// deferred the trace, the GPU computes it. If no cell of the trace is renewed, it calls arrived as uploadStrips does.
func (r *run) shipTrace(table int, to []view, arrived func(from, to int)) {
	if given, deferred := r.job.Given(table); deferred {
		r.permutations(given, to...)
	} else if len(r.job.Renewal.Of(table)) > 0 {
		r.uploadRenewed(table, to)
	} else {
		r.uploadStrips(r.traces[table], ntt.Natural, to, arrived)
	}
}

// uploadRenewed uploads a trace, and then replaces the rows that have a new blinding message.
func (r *run) uploadRenewed(table int, to []view) {
	trace, changes := r.traces[table], r.job.Renewal.Of(table)
	r.uploadMatrix(trace, ntt.Natural, to...)
	previous := -1
	for _, change := range changes {
		row := change.Cell / trace.Width
		if row == previous {
			continue
		}
		previous = row
		var places []view
		for _, v := range to {
			at := field.ReverseBits(row, ntt.Log(trace.Height()))
			places = append(places, v.rows(at, at+1))
		}
		r.uploadMatrix(matrix.Matrix{Width: trace.Width, Values: changes.Applied(trace.Row(row), row*trace.Width)}, ntt.Reversed, places...)
	}
}

// permutations computes the trace of a Poseidon2 table in the first rows of the views, in committed order.
// A row of the trace has some permutations side by side, and then other columns. A row of given has the
// inputs of these permutations, and then the same other columns. Only given is uploaded.
func (r *run) permutations(given matrix.Matrix, to ...view) {
	from, bits := byRows(r.upload(field.Words(given.Values)), given.Height(), given.Width), ntt.Log(given.Height())
	defer r.free(from.buffer)
	width := bench.NewPermutation(r.x.Base, permutationInputs).Width()
	for _, v := range to {
		count := (v.width - from.width) / (width - permutationInputs)
		for i := range count {
			r.arrange(v.columns(i*width, (i+1)*width), from.columns(i*permutationInputs, (i+1)*permutationInputs), bits)
		}
		if others := from.columns(count*permutationInputs, from.width); others.width > 0 {
			r.arrange(v.columns(count*width, v.width), others, bits)
		}
		r.launch(source.Tables.For(r.x), "permutations", from.height, count, v, width)
	}
}
