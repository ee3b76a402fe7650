package shard

import (
	"maps"
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/ntt"
	"rpp-node/prover/system"
)

// NewClaimsOf prepares the opened values for the reduction: values[r][m][k] are those of
// opening k of matrix m of commitment r. Powers of α are counted for each height.
func NewClaimsOf[T field.Element](j *Job, alpha T, values [][][][]T) *ClaimsOf[T] {
	x := field.Over[T](j.Sys.Ext)
	c := &ClaimsOf[T]{Alpha: alpha}
	next := map[int]T{}
	for r := range j.Rounds {
		var starts, sums [][]T
		for m := range j.Rounds[r].Mats {
			mat := &j.Rounds[r].Mats[m]
			var st, su []T
			for _, v := range values[r][m] {
				start, ok := next[mat.LogHeight]
				if !ok {
					start = x.One()
				}
				var sum T
				for k := len(v) - 1; k >= 0; k-- {
					sum = x.Add(x.Mul(sum, alpha), v[k])
				}
				st, su = append(st, start), append(su, sum)
				next[mat.LogHeight] = x.Mul(start, x.Exp(alpha, uint64(len(v))))
			}
			starts, sums = append(starts, st), append(sums, su)
		}
		c.Starts, c.Sums = append(c.Starts, starts), append(c.Sums, sums)
	}
	return c
}

// reduce returns the reduced openings of the shard's rows of one log height.
func (p *participant[T]) reduce(seen *SeenOf[T], logHeight, shard int) []T {
	key := codewordKey{logHeight, shard}
	if p.reducedOpenings[key] != nil {
		return p.reducedOpenings[key]
	}
	count, size := p.reduceBatchSize(logHeight), 1<<(logHeight-p.job.Plan.LogShards)
	first, codeword := shard-shard%count, make([]T, count*size)
	extended := p.extendReduced(codeword, seen, logHeight, first)
	for k := range count {
		part := codeword[k*size:][:size] // The first part keeps the capacity of the whole word, for extendReduced.
		if !extended {
			parallel.Blocks(p.dev.For, size, 4*copyValuesPerTask, func(from, to int) { clear(part[from:to]) })
			p.shardReducer(seen, logHeight, first+k).AddTo(part, logHeight, (first+k)*size, p.challenges.Zeta)
		}
		p.reducedOpenings[codewordKey{logHeight, first + k}] = part
	}
	return p.reducedOpenings[key]
}

// reduceBatchSize is the number of neighbouring shards whose openings of one log height are reduced at once. A participant
// that has many shards which are smaller than a coset reduces whole cosets, because it can extend one coset to the others.
func (p *participant[T]) reduceBatchSize(logHeight int) int {
	j := p.job
	perCoset := 1 << (j.Plan.LogShards - j.logBlocks())
	if 2*p.reduceShardCount < 3*perCoset || logHeight-j.Plan.LogShards < 1 || !p.extendsCodeword(logHeight) {
		return 1
	}
	return perCoset
}

// shardReducer has taken the shard's rows of one log height.
func (p *participant[T]) shardReducer(seen *SeenOf[T], logHeight, shard int) *ReducerOf[T] {
	j, red := p.job, p.NewReducer(seen.Claims)
	for r, round := range j.Rounds {
		for m := range round.Mats {
			if seen.includesRound(round.Kind) && j.LDELog(&round.Mats[m]) == logHeight {
				red.Take(r, m, p.shardRows(round.Kind, m, shard))
			}
		}
	}
	return red
}

// extendColumnsPerWorkerMin is how many columns for each worker make it cheaper to extend a codeword than to
// reduce more rows: the extension is one panel, and so the work of one, unless it is made in blocks.
// It is 48 in a 31-bit field, and 12 in Goldilocks, where reducing a column costs more.
const extendColumnsPerWorkerMin = 48 * 16 / (field.WordBytes * field.WordBytes)

// ExtendsCodeword reports whether the reduced openings of traces of one log height are extended from
// one coset, which takes a transform's buffers.
func ExtendsCodeword(rounds []system.Round, logHeight, workers int) bool {
	columns := 0
	for _, r := range rounds {
		for _, m := range r.Mats {
			if m.LogHeight == logHeight {
				columns += m.Width
			}
		}
	}
	if ntt.InBlocks(field.MaxDegree, logHeight, workers) {
		workers = 2 // blocks take up to twice the work
	}
	return columns >= extendColumnsPerWorkerMin*workers
}

// extendsCodeword is ExtendsCodeword for the committed rows of one log height, which may not be at hand.
func (p *participant[T]) extendsCodeword(logHeight int) bool {
	j := p.job
	return p.sharesSlot() || j.keyLacksRows(logHeight) || ExtendsCodeword(j.Rounds, logHeight-j.Sys.FRI.LogBlowup, p.dev.Workers())
}

// extendReduced makes the reduced openings from a shard on from one coset of them, and reports whether it could.
// Where the opened values are those of the columns' polynomials, the codeword is a polynomial too, of
// less than the traces' degree.
func (p *participant[T]) extendReduced(codeword []T, seen *SeenOf[T], logHeight, shard int) bool {
	j := p.job
	f, b := j.Sys.Ext.Base, j.Sys.FRI.LogBlowup
	n, size := 1<<(logHeight-b), 1<<(logHeight-j.Plan.LogShards)
	from := shard * size
	if len(codeword) < n || n < 2 || !p.extendsCodeword(logHeight) {
		return false
	}
	source, ok := p.directlyReducedShard[logHeight]
	known := p.reducedOpenings[codewordKey{logHeight, source}]
	if !ok || cap(known) < n {
		if p.directlyReducedShard[logHeight], source = shard, shard; len(codeword) == n {
			return false
		}
		known = codeword[:n]
		p.shardReducer(seen, logHeight, shard).AddTo(known, logHeight, from, p.challenges.Zeta)
	}
	cosets := make([][]field.Elem, 1<<b)
	for k := range len(codeword) / n {
		cosets[from/n+k] = field.Flatten(codeword[k*n:][:n])
	}
	p.extendCosets(cosets, field.Flatten(known[:n]), field.Stride[T](), logHeight-b, ntt.Reversed, j.shardShift(logHeight, source), f.Generator())
	// This frees the transform's buffers. Shards smaller than a coset keep them for the next coset, and codeword frees them.
	if size >= n {
		memory.Shed()
	}
	// Other rows would cost a transform, and the claims are the participant's own or have been checked.
	if p.frugal || j.keyLacksRows(logHeight) || p.sharesSlot() && p.claimsVerified[logHeight] {
		return true
	}
	// The claims may be another's, and false, and a result must not depend on how it is made. Claims
	// that are off by δ at the points z put the extension off by a multiple of Σ δ/(Z(z)·(z - x)) at x,
	// where Z vanishes on the known coset: for two points that is zero at two x only if every δ is.
	var direct [2]T
	p.shardReducer(seen, logHeight, shard).addRows(direct[:], logHeight, from, size-len(direct), p.challenges.Zeta)
	p.claimsVerified[logHeight] = slices.Equal(direct[:], codeword[size-len(direct):size])
	return p.claimsVerified[logHeight]
}

// ReducerOf adds up reduced openings: Σ α^k (f(z) - f(x))/(z - x) over the matrices of a
// height that it has taken.
type ReducerOf[T field.Element] struct {
	dev         device.Device
	j           *Job
	claims      *ClaimsOf[T]
	byLogHeight map[int][]reductionInput[T]
	// addRows is AddTo without the first skip rows that were taken. It is a field instead of a method,
	// so that importers do not compile the field arithmetic again.
	addRows func(codeword []T, logHeight, from, skip int, zeta T)
}

// reductionInput is one matrix's part.
type reductionInput[T field.Element] struct {
	rows         matrix.Matrix
	starts, sums []T // by point
}

func (p *participant[T]) NewReducer(c *ClaimsOf[T]) *ReducerOf[T] {
	widest := 0
	for _, r := range p.job.Rounds {
		for _, m := range r.Mats {
			widest = max(widest, m.Width)
		}
	}
	r := &ReducerOf[T]{dev: p.dev, j: p.job, claims: c, byLogHeight: map[int][]reductionInput[T]{}}
	powers := p.x.NewPowers(c.Alpha, widest)
	r.addRows = func(codeword []T, logHeight, from, skip int, zeta T) {
		addRows(r, powers, codeword, logHeight, from, skip, zeta)
	}
	return r
}

// Take notes committed rows of a matrix, from the same place on for all matrices of a
// height.
func (r *ReducerOf[T]) Take(round, mat int, rows matrix.Matrix) {
	logHeight := r.j.LDELog(&r.j.Rounds[round].Mats[mat])
	r.byLogHeight[logHeight] = append(r.byLogHeight[logHeight], reductionInput[T]{rows, r.claims.Starts[round][mat], r.claims.Sums[round][mat]})
}

// Heights are the log heights of the matrices taken, in ascending order.
func (r *ReducerOf[T]) Heights() []int { return slices.Sorted(maps.Keys(r.byLogHeight)) }

// reduceRowsPerTask rows are reduced at a time: their points' inverses serve all matrices of the
// height, and stay in the first level of cache.
const reduceRowsPerTask = 512

// AddTo adds to word, the codeword of log height h at committed rows from, from+1, …, the
// openings of the matrices taken.
func (r *ReducerOf[T]) AddTo(codeword []T, logHeight, from int, zeta T) {
	r.addRows(codeword, logHeight, from, 0, zeta)
}

func addRows[T field.Element](r *ReducerOf[T], powers *field.PowersOf[T], codeword []T, logHeight, from, skip int, zeta T) {
	x, f := field.Over[T](r.j.Sys.Ext), r.j.Sys.Ext.Base
	points := []T{zeta, x.MulBase(zeta, f.Root(logHeight-r.j.Sys.LogCosets()))}
	var claimed []T // by point: Σ start·sum over the matrices
	for _, m := range r.byLogHeight[logHeight] {
		for k := range m.starts {
			if k == len(claimed) {
				claimed = append(claimed, x.Zero())
			}
			claimed[k] = x.Add(claimed[k], x.Mul(m.starts[k], m.sums[k]))
		}
	}
	r.dev.For((len(codeword)+reduceRowsPerTask-1)/reduceRowsPerTask, func(a, b int) {
		var xs [reduceRowsPerTask]field.Elem
		var rowDots [reduceRowsPerTask]T
		var inv [reduceRowsPerTask]T
		var terms [2][reduceRowsPerTask]T // by point, what is left to divide by z - x
		for lo := a * reduceRowsPerTask; lo < min(b*reduceRowsPerTask, len(codeword)); lo += reduceRowsPerTask {
			n := min(reduceRowsPerTask, len(codeword)-lo)
			f.CosetReversed(xs[:n], f.Generator(), logHeight, from+skip+lo)
			for k := range claimed {
				for i := range terms[k][:n] {
					terms[k][i] = claimed[k]
				}
			}
			for _, m := range r.byLogHeight[logHeight] {
				w := m.rows.Width
				powers.RowDots(rowDots[:n], m.rows.Values[(skip+lo)*w:][:n*w], w, w)
				for k := range m.starts {
					x.ScaleAddVec(terms[k][:n], x.Neg(m.starts[k]), rowDots[:n])
				}
			}
			for k := range claimed {
				x.InverseDifferences(inv[:n], points[k], xs[:n])
				x.MulAddVec(codeword[lo:lo+n], terms[k][:n], inv[:n])
			}
		}
	})
}
