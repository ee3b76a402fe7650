package shard

import (
	"maps"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard/sampling"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// The committed rows, in bit-reversed order, are divided into S equal ranges, the shards. Evaluating a quotient or
// opening a polynomial often needs only the first of these rows, which leaves the later shards idle. Plan.Even spreads
// that work, by taking a few rows from every shard instead. Those rows are the shard's sample.
//
// For example, a trace of 8 rows with a blow-up of 4 has 32 committed rows, and a quotient of 2 chunks needs 16 values.
// With 4 shards, the constraints are evaluated on these rows:
//
//	                   shard 0  shard 1  shard 2  shard 3
//	without Plan.Even  0-7      8-15     none     none
//	with Plan.Even     0-3      8-11     16-19    24-27
//
// Either set of 16 values determines the quotient. In general, a polynomial f of degree below S·K has samples of K rows.
// Shard j interpolates its sample, which gives a polynomial r_j, the remainder. Then f(X) = Σ L_j(X^K)·r_j(X), for the
// Lagrange polynomials L_j of package sampling. Two steps use this sum:
//
//   - In Evaluate, each shard returns the coefficients of its r_j (interpolateSample). The coordinator, which collects
//     the results, combines them into the coefficients of the quotient's chunks, without an NTT (chunksFromRemainders).
//   - In Open, each shard returns its term of the sum at the opening point (openSample).

// rowRange is a range of rows of a quotient domain, or of committed rows.
type rowRange struct{ from, to int }

// matrixSamples returns the samples from which the shards open a matrix, and whether they do so.
func (j *Job) matrixSamples(m *system.Mat) (sampling.Set, bool) {
	set, ok := sampling.OfMatrix(j.Sys, m, j.Plan.LogShards)
	return set, ok && j.Plan.Even && j.Sharded(m)
}

// quotientSamples returns the samples on which the shards evaluate a table's quotient, and whether they do so.
func (j *Job) quotientSamples(table int) (sampling.Set, bool) {
	set, ok := sampling.OfQuotient(j.Sys, table, j.LogHeights[table], j.Plan.LogShards)
	return set, ok && j.Plan.Even && j.EvaluatedByShards(table)
}

// logCommittedRows is the log of the number of a table's committed rows.
func (j *Job) logCommittedRows(table int) int { return j.LogHeights[table] + j.Sys.LogCosets() }

// isQuotientSampled reports whether the shards evaluate a table's quotient on samples instead of its domain.
func (j *Job) isQuotientSampled(table int) bool {
	_, ok := j.quotientSamples(table)
	return ok
}

// logEvaluatedCosets is the log of the number of cosets of a table's trace domain that hold the rows on which its
// constraints are evaluated.
func (j *Job) logEvaluatedCosets(table int) int {
	if j.isQuotientSampled(table) {
		return j.Sys.LogCosets()
	}
	return j.Sys.Layout.Tables[table].LogChunks
}

// evaluatedRows returns the rows on which a shard evaluates a table's constraints. These are its sample if there is one,
// and otherwise its part of the quotient domain, which may be empty.
//
// A quotient domain that is larger than the committed domain is cut into parts of the committed size, and the shard has
// the same range in each. With 32 committed rows, 4 shards and a domain of 64, shard 1 has the rows 8-15 and 40-47.
func (j *Job) evaluatedRows(table, shard int) (rows []rowRange) {
	if !j.EvaluatedByShards(table) {
		return nil
	}
	if set, ok := j.quotientSamples(table); ok {
		from, to := set.Rows(shard)
		return []rowRange{{from, to}}
	}
	logQuotient, logRows := j.LogQuotient(table), j.logCommittedRows(table)
	shardRows := 1 << (logRows - j.Plan.LogShards)
	for from := shard * shardRows; from < 1<<logQuotient; from += 1 << logRows {
		rows = append(rows, rowRange{from, min(from+shardRows, 1<<logQuotient)})
	}
	return rows
}

// Evaluates is the number of values of a table's quotient that a shard gives in an Evaluate step.
func (j *Job) Evaluates(table, shard int) (n int) {
	for _, rows := range j.evaluatedRows(table, shard) {
		n += rows.to - rows.from
	}
	return n
}

// interpolateSample replaces the values of a shard's sample of a table's quotient by their coefficients.
func (p *participant[T]) interpolateSample(table, shard int, values []T) {
	j, words := p.job, field.Flatten(values)
	ntt.Interpolate(j.Sys.Ext.Base, p.dev.For, words, words, field.Stride[T](), ntt.Log(len(values)), ntt.Reversed, j.shardShift(j.logCommittedRows(table), shard))
}

// inChunkOrder rearranges the results of an Evaluate step under Plan.Even into a single result, which has each table's
// chunks in the order that chunkValues expects. results begins with one entry for each shard. Its last entry has the
// tables that the coordinator has evaluated. Under other plans, results is already in order.
func inChunkOrder[T field.Element](j *Job, dev device.Device, results []ResultOf[T]) []ResultOf[T] {
	if !j.Plan.Even {
		return results
	}
	byTable := make([][]T, len(j.LogHeights))
	device.Each(dev, len(byTable), func(table int) { byTable[table] = orderedValues(j, dev.For, table, results) })
	return []ResultOf[T]{{Values: maps.Collect(slices.All(byTable))}}
}

// orderedValues is inChunkOrder for one table.
func orderedValues[T field.Element](j *Job, each tree.For, table int, results []ResultOf[T]) []T {
	if !j.EvaluatedByShards(table) {
		return results[len(results)-1].Values[table]
	}
	values := make([]T, 1<<j.LogQuotient(table))
	if j.isQuotientSampled(table) {
		j.chunksFromRemainders(each, table, field.Flatten(values), func(shard int) []field.Elem { return field.Flatten(results[shard].Values[table]) })
		return values
	}
	for shard := range j.Shards() {
		part := results[shard].Values[table]
		for _, rows := range j.evaluatedRows(table, shard) {
			part = part[copy(values[rows.from:rows.to], part):]
		}
	}
	return values
}

// chunksFromRemainders sets dst to the coefficients of a table's chunks, from the coefficients of the shards' r_j.
// For S shards, dst consists of S runs of K coefficients, and each run is a weighted sum of the r_j.
func (j *Job) chunksFromRemainders(each tree.For, table int, dst []field.Elem, remainder func(shard int) []field.Elem) {
	const pieceWords = 1 << 9 // a piece of every remainder stays in the cache
	f, shards := j.Sys.Ext.Base, j.Shards()
	runWords := len(dst) / shards
	weights := j.remainderWeights(each, table)
	// Writing first saves page faults: a fresh page that is read and then written faults twice.
	parallel.Blocks(each, len(dst), 4*copyValuesPerTask, func(from, to int) { clear(dst[from:to]) })
	parallel.Blocks(each, runWords, 2*pieceWords, func(from, to int) {
		var scratch [pieceWords]field.Elem
		for ; from < to; from += pieceWords {
			n := min(pieceWords, to-from)
			for run := range shards {
				for shard, weight := range weights.Row(run) {
					f.MulAddVec(dst[run*runWords+from:][:n], remainder(shard)[from:][:n], weight, scratch[:n])
				}
			}
		}
	})
}

// remainderWeights returns the matrix whose entry (i, j) is the factor of r_j in the i-th run of K coefficients of a
// table's chunks.
//
// For a trace of N rows, the chunk on the coset with the shift s is the quotient modulo X^N - w, where w = s^N. Write Y
// for X^K. Only the L_j(Y) need reducing, modulo Y^(N/K) - w, and the coefficient of Y^i is then the factor for the
// chunk's run i. For example, with N = 8, K = 4 and 4 shards, L_j = a + bY + cY² + dY³ reduces to (a + cw) + (b + dw)Y.
// So r_j has the factor a + cw in the chunk's first run, and b + dw in its second.
func (j *Job) remainderWeights(each tree.For, table int) matrix.Matrix {
	f, shards, logRows := j.Sys.Ext.Base, j.Shards(), j.logCommittedRows(table)
	set, _ := j.quotientSamples(table)
	logRunLength := set.LogLength()                           // log K
	runsPerChunk := 1 << (j.LogHeights[table] - logRunLength) // N/K
	weights := matrix.New(shards, shards)
	// wrap is w. The coefficient k of L_j is multiplied by wrap^(k/runsPerChunk), and added to the run k%runsPerChunk.
	fillColumn := func(shard int) {
		basis := set.LagrangeBasis(f, shard)
		for firstRun := 0; firstRun < shards; firstRun += runsPerChunk {
			chunkShift := j.rowPoint(logRows, firstRun<<logRunLength)
			wrap, power := f.Exp2(chunkShift, j.LogHeights[table]), f.One()
			for k, coefficient := range basis {
				if k > 0 && k%runsPerChunk == 0 {
					power = f.Mul(power, wrap)
				}
				w := &weights.Row(firstRun + k%runsPerChunk)[shard]
				*w = f.Add(*w, f.Mul(coefficient, power))
			}
		}
	}
	each(shards, func(from, to int) {
		for shard := from; shard < to; shard++ {
			fillColumn(shard)
		}
	})
	return weights
}

// openSample returns a shard's term L_j(z^K)·r_j(z) of the openings of a matrix, by point z and column.
func (o *OpenerOf[T]) openSample(m *system.Mat, set sampling.Set, rows matrix.Matrix, shard int) [][]T {
	x := field.Over[T](o.j.Sys.Ext)
	from, _ := set.Rows(shard)
	sums, basis := o.sums(m, rows, from, set.LogLength()), set.LagrangeBasis(x.Base, shard)
	for k, z := range OpeningPoints(o.j, m, o.zeta) {
		weight := sampling.Weight(x, set, basis, z)
		for column, v := range sums[k] {
			sums[k][column] = x.Mul(v, weight)
		}
	}
	return sums
}
