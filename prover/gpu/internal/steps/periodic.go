package steps

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/flat"
)

// periodicRows are the periodic columns of a table. With N rows and a longest period P, the columns are
// polynomials in X^(N/P). That power is the same on N/P consecutive committed rows, so they share a row here.
type periodicRows struct {
	view
	shift int // log of N/P
}

// periodic returns a table's periodic columns on its trace domain, in the first rows of a matrix with space for so many
// cosets. They have no buffer if the table has no such columns. The caller frees the buffer.
func (r *run[T]) periodic(table, logCosets int) periodicRows {
	period := r.job.PeriodicMatrix(table)
	if period.Width == 0 {
		return periodicRows{}
	}
	p := periodicRows{r.newColumns(period.Height()<<logCosets, period.Width), r.job.LogHeights[table] - ntt.Log(period.Height())}
	r.uploadMatrix(period, ntt.Natural, p.view)
	return p
}

// periodicOnCosets is periodic for the cosets on which the quotient is evaluated in one part of its domain, whose first
// point is start.
func (r *run[T]) periodicOnCosets(table int, start field.Elem) periodicRows {
	logCosets := r.job.Sys.LogCosets()
	if _, sampled := r.quotientSamples(table); !sampled {
		logCosets = min(logCosets, r.job.Sys.Layout.Tables[table].LogChunks)
	}
	p := r.periodic(table, logCosets)
	if p.width > 0 {
		r.extend(p.view, r.job.LogHeights[table]-p.shift, r.f.Exp2(start, p.shift))
	}
	return p
}

// periodicPlace is the place of the periodic columns in the operands of a table's programs. They follow the main
// columns, the lookup columns if there are any, and the preprocessed columns even if there are none.
func periodicPlace(j *shard.Job, table int) int {
	matrices := 2
	if j.Sys.Layout.Tables[table].Width() > 0 {
		matrices++
	}
	return int(flat.Matrix) + 2*matrices
}
