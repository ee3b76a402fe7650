package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// PeriodicMatrix lays the periodic columns of a table side by side, over the longest period. A periodic column
// repeats a short list of values down the trace. Periods are powers of two.
func (j *Job) PeriodicMatrix(table int) matrix.Matrix {
	columns, longest := j.Periodic.Of(table), 0
	for _, column := range columns {
		longest = max(longest, len(column))
	}
	m := matrix.New(longest, len(columns))
	for c, column := range columns {
		for r := range longest {
			m.Values[r*m.Width+c] = column[r&(len(column)-1)]
		}
	}
	return m
}

// periodicRows are the periodic columns of a table on its quotient domain. With N rows and a
// longest period P, the columns are polynomials in X^(N/P). Committed rows are in bit-reversed order, so that power is
// the same on N/P consecutive rows, and only one period is extended. For example, with N = 8 and P = 2, committed rows
// 0 to 3 use row 0 of the matrix, and rows 4 to 7 use row 1.
type periodicRows struct {
	matrix.Matrix
	logRepeats int // log of N/P
}

// extendPeriodic returns the periodic rows of a table, which are empty if it has no such columns.
func (p *participant[T]) extendPeriodic(table int) periodicRows {
	j, f := p.job, p.job.Sys.Ext.Base
	period := j.PeriodicMatrix(table)
	if period.Width == 0 {
		return periodicRows{}
	}
	rows := periodicRows{
		Matrix:     matrix.Get(period.Height()<<j.logEvaluatedCosets(table), period.Width),
		logRepeats: j.LogHeights[table] - ntt.Log(period.Height()),
	}
	// X ranges over a coset whose shift is the field's generator g, so X^(N/P) ranges over one with the shift g^(N/P).
	p.dev.Extend(f, []device.Extension{{
		Rows: rows.Matrix, Values: period, Order: ntt.Natural, From: f.One(), Shift: f.Exp2(f.Generator(), rows.logRepeats),
	}})
	return rows
}

// fill sets rows, unless it is nil, to the periodic values of the committed rows [from, from+n).
func (r periodicRows) fill(rows [][]field.Elem, from, n int) {
	if rows == nil {
		return
	}
	for i := range n {
		rows[i] = r.Row((from + i) >> r.logRepeats)
	}
}
