package steps

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// shipTrace puts the trace of a table into the first rows of the views, in committed order. If the host has
// deferred the trace, the GPU computes it. If no cell of the trace is renewed, it calls arrived as uploadStrips does.
func (r *run[T]) shipTrace(table int, to []view, arrived func(from, to int)) {
	if given, deferred := r.job.Given(table); deferred {
		r.permutations(r.f, given, to...)
	} else if len(r.job.Renewal.Of(table)) > 0 {
		r.uploadRenewed(table, to)
	} else {
		r.uploadStrips(r.traces[table], ntt.Natural, to, arrived)
	}
}

// uploadRenewed uploads a trace, and then replaces the rows that have a new blinding message.
func (r *run[T]) uploadRenewed(table int, to []view) {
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
