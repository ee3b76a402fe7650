package shard

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// Under Plan.Even, every shard has an equal part of each quotient and of each opening.
//
// A polynomial f of degree below S·K is determined by its values on any S cosets h_j·⟨ω⟩ of the subgroup of
// order K, provided that the numbers c_j = h_j^K differ. X^K is the constant c_j on coset j, so f agrees there with
// a polynomial r_j of degree below K, and f(X) = Σ L_j(X^K)·r_j(X) for the Lagrange basis L_j of the c_j. The first K
// rows of each of the S shards are such cosets, and are called the shard's sample.
//
// If a quotient is sampled, each shard gives the coefficients of its r_j, and the table's chunks in Seen are
// coefficients too. Each of them is a linear combination of the r_j, so the conductor needs no transform.

// span is a range of rows of a quotient domain, or of committed rows.
type span struct{ from, to int }

// sampled reports whether the shards take samples of a polynomial with 2^log values, which is committed to
// on 2^logRows rows.
func (j *Job) sampled(log, logRows int) bool {
	return j.Plan.Even && log >= j.Plan.LogShards && log < logRows
}

// sample returns the first rows of a shard, so that all shards together have 2^log.
func (j *Job) sample(log, logRows, shard int) span {
	from := shard << (logRows - j.Plan.LogShards)
	return span{from, from + 1<<(log-j.Plan.LogShards)}
}

// logCommitted is the log of the number of a table's committed rows.
func (j *Job) logCommitted(table int) int { return j.LogHeights[table] + j.Sys.LogCosets() }

// samplesQuotient reports whether the shards evaluate a table's quotient on samples instead of its domain.
func (j *Job) samplesQuotient(table int) bool {
	return j.EvaluatedByShards(table) && j.sampled(j.LogQuotient(table), j.logCommitted(table)) &&
		j.Sys.Layout.Tables[table].LogChunks <= j.Plan.LogShards // a sample is at most as long as a chunk
}

// logEvaluated is the log of the number of cosets of a table's trace domain that hold the rows on which its
// constraints are evaluated.
func (j *Job) logEvaluated(table int) int {
	if j.samplesQuotient(table) {
		return j.Sys.LogCosets()
	}
	return j.Sys.Layout.Tables[table].LogChunks
}

// evaluates returns the rows on which a shard evaluates a table's constraints. If the quotient domain is larger
// than the committed domain, the shard has the same place in each further part of that size.
func (j *Job) evaluates(table, shard int) (rows []span) {
	log, logRows := j.LogQuotient(table), j.logCommitted(table)
	switch {
	case !j.EvaluatedByShards(table):
		return nil
	case j.samplesQuotient(table):
		return []span{j.sample(log, logRows, shard)}
	}
	n := 1 << (logRows - j.Plan.LogShards)
	for from := shard * n; from < 1<<log; from += 1 << logRows {
		rows = append(rows, span{from, min(from+n, 1<<log)})
	}
	return rows
}

// Evaluates is the number of values of a table's quotient that a shard gives in an Evaluate step.
func (j *Job) Evaluates(table, shard int) (n int) {
	for _, rows := range j.evaluates(table, shard) {
		n += rows.to - rows.from
	}
	return n
}

// interpolateSample replaces the values of a shard's sample of a table's quotient by their coefficients.
func (p *participant[T]) interpolateSample(table, shard int, values []T) {
	j, words := p.job, field.Flatten(values)
	ntt.Interpolate(j.Sys.Ext.Base, p.dev.For, words, words, field.Stride[T](), ntt.Log(len(values)), ntt.Reversed, j.shift(j.logCommitted(table), shard))
}

// inChunkOrder returns one result that holds each table's chunks where the rows of the quotient domain have them.
// The first results are the shards'.
func inChunkOrder[T field.Element](j *Job, each tree.For, results []ResultOf[T]) []ResultOf[T] {
	if !j.Plan.Even {
		return results
	}
	ordered := ResultOf[T]{Values: map[int][]T{}}
	for table := range j.LogHeights {
		if !j.EvaluatedByShards(table) {
			ordered.Values[table] = results[len(results)-1].Values[table]
			continue
		}
		values := make([]T, 1<<j.LogQuotient(table))
		if ordered.Values[table] = values; j.samplesQuotient(table) {
			j.recombine(each, table, field.Flatten(values), func(shard int) []field.Elem { return field.Flatten(results[shard].Values[table]) })
			continue
		}
		for shard := range j.Shards() {
			part := results[shard].Values[table]
			for _, rows := range j.evaluates(table, shard) {
				part = part[copy(values[rows.from:rows.to], part):]
			}
		}
	}
	return []ResultOf[T]{ordered}
}

// recombine adds the coefficients of a table's chunks to dst, from the coefficients of the shards' r_j.
// A chunk with the shift s is the quotient modulo X^N - s^N, so it is Σ (L_j(Y) mod Y^(N/K) - s^N)·r_j for Y = X^K.
func (j *Job) recombine(each tree.For, table int, dst []field.Elem, remainder func(shard int) []field.Elem) {
	const pieceWords = 1 << 9 // a piece of every remainder stays in the cache
	f, shards, logRows := j.Sys.Ext.Base, j.Shards(), j.logCommitted(table)
	log, words := j.LogQuotient(table)-j.Plan.LogShards, len(dst)/shards
	nodes, perChunk := j.sampleNodes(log, logRows), 1<<(j.LogHeights[table]-log)
	weights := matrix.New(shards, shards) // by K coefficients of dst, and by shard
	for shard := range shards {
		basis := lagrangeCoefficients(f, nodes, shard)
		for first := 0; first < shards; first += perChunk {
			wrap, power := f.Exp2(j.point(logRows, first<<log), j.LogHeights[table]), f.One()
			for k, coefficient := range basis {
				if k > 0 && k%perChunk == 0 {
					power = f.Mul(power, wrap)
				}
				w := &weights.Row(first + k%perChunk)[shard]
				*w = f.Add(*w, f.Mul(coefficient, power))
			}
		}
	}
	parallel.Blocks(each, words, 8*pieceWords, func(from, to int) {
		var scratch [pieceWords]field.Elem
		for ; from < to; from += pieceWords {
			n := min(pieceWords, to-from)
			for part := range shards {
				for shard, weight := range weights.Row(part) {
					f.MulAddVec(dst[part*words+from:][:n], remainder(shard)[from:][:n], weight, scratch[:n])
				}
			}
		}
	})
}

// lagrangeCoefficients returns the polynomial that is 1 at the given node and 0 at the others, lowest coefficient first.
func lagrangeCoefficients(f *field.Field, nodes []field.Elem, node int) []field.Elem {
	basis := []field.Elem{f.One()}
	for i, c := range nodes {
		if i == node {
			continue
		}
		scale := f.Inv(f.Sub(nodes[node], c))
		basis = append(basis, 0)
		for k := len(basis) - 1; k >= 0; k-- { // multiplies by (Y - c)·scale
			if basis[k] = f.Neg(f.Mul(basis[k], c)); k > 0 {
				basis[k] = f.Add(basis[k], basis[k-1])
			}
			basis[k] = f.Mul(basis[k], scale)
		}
	}
	return basis
}

// sampleNodes returns the c_j of samples of 2^log rows, in a matrix of 2^logRows committed rows.
func (j *Job) sampleNodes(log, logRows int) []field.Elem {
	nodes := make([]field.Elem, j.Shards())
	for shard := range nodes {
		nodes[shard] = j.Sys.Ext.Base.Exp2(j.shift(logRows, shard), log)
	}
	return nodes
}

// openSample returns what a shard's sample contributes to the openings of a matrix.
func (o *OpenerOf[T]) openSample(m *system.Mat, rows matrix.Matrix, shard int) [][]T {
	j, x, log := o.j, field.Over[T](o.j.Sys.Ext), ntt.Log(rows.Height())
	sums, nodes := o.sums(m, rows, j.sample(m.LogHeight, j.LDELog(m), shard).from, log), j.sampleNodes(log, j.LDELog(m))
	basis := lagrangeCoefficients(x.Base, nodes, shard)
	for k, z := range points(j, m, o.zeta) {
		weight, y := x.Zero(), x.Exp2(z, log)
		for _, coefficient := range slices.Backward(basis) {
			weight = x.Add(x.Mul(weight, y), x.FromBase(coefficient))
		}
		for column, v := range sums[k] {
			sums[k][column] = x.Mul(v, weight)
		}
	}
	return sums
}
