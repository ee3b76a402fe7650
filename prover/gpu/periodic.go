package gpu

import (
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/internal/flat"
)

// periodicRows are the periodic columns of a table. With N rows and a longest period P, the columns are
// polynomials in X^(N/P). That power is the same on N/P consecutive committed rows, so they share a row here.
type periodicRows struct {
	view
	shift int // log of N/P
}

// periodic returns a table's periodic columns on the cosets on which its quotient is evaluated, or else on its trace domain.
// They have no buffer if the table has no such columns. The caller frees the buffer.
func (r *run) periodic(table int, quotient bool) periodicRows {
	period := r.job.PeriodicMatrix(table)
	if period.Width == 0 {
		return periodicRows{}
	}
	f, log, height := r.x.Base, ntt.Log(period.Height()), period.Height()
	if _, sampled := r.quotientSamples(table); quotient && sampled {
		height <<= r.job.Sys.LogCosets()
	} else if quotient {
		height <<= r.job.Sys.Layout.Tables[table].LogChunks
	}
	p := periodicRows{r.newColumns(height, period.Width), r.job.LogHeights[table] - log}
	if r.uploadMatrix(period, ntt.Natural, p.view); quotient {
		r.extend(p.view, log, f.Exp2(f.Generator(), p.shift))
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
