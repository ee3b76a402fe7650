package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// This file evaluates the committed columns at the out-of-domain point ζ, and at the next row's point where needed. A
// polynomial f of degree below N is determined by its values on a coset s·H of N points (the barycentric formula):
//
//	f(z) = Σ w_x·f(x) over x in s·H,   w_x = ((z/s)^N - 1)/N · x/(z - x)
//
// Each shard sums over its rows of the coset, and the coordinator adds the partial sums. The committed rows are in
// bit-reversed order, so each aligned run of N rows is such a coset. Under Plan.Even, which gives the shards equal work,
// every shard uses a smaller coset instead, called its sample (even.go).

// opening is one shard's rows of one matrix, which begin at the committed row from.
type opening struct {
	mat      *system.Mat
	rows     matrix.Matrix
	from     int
	sumIndex int // in the shard's result
}

// open returns each shard's partial sums for every sharded matrix. The participant must be able to hold the rows of all
// these shards at once (see assignSlots).
func (p *participant[T]) open(s *StepOf[T], shards ...int) []ResultOf[T] {
	out := make([]ResultOf[T], len(shards))
	var tasks []func()
	for i, shard := range shards {
		for _, sameHeight := range p.openings(s, shard, &out[i]) {
			tasks = append(tasks, func() {
				o := NewOpenerOf(p.job, p.dev.For, p.challenges.Zeta)
				for _, part := range sameHeight {
					out[i].Sums[part.sumIndex].Points = o.openPart(part, shard)
				}
			})
		}
	}
	device.Each(p.dev, len(tasks), func(i int) { tasks[i]() })
	return out
}

// openings groups the rows that a shard opens by log height, because the matrices of one height share their weights. It
// adds an empty sum to the result for each of them.
func (p *participant[T]) openings(s *StepOf[T], shard int, out *ResultOf[T]) map[int][]opening {
	byHeight := map[int][]opening{}
	for _, r := range p.job.Rounds {
		isOpened := func(m *system.Mat) bool {
			from, to := p.job.openedRows(s.Spread, m, shard)
			return from < to && s.Seen.includesRound(r.Kind)
		}
		p.extendSelected(r.Kind, isOpened, shard) // Compute the shard's committed rows if they are missing.
		for i := range r.Mats {
			m := &r.Mats[i]
			if !isOpened(m) {
				continue
			}
			from, to := p.job.openedRows(s.Spread, m, shard)
			rows := p.shardRows(r.Kind, i, shard)
			first := shard * rows.Height()
			byHeight[m.LogHeight] = append(byHeight[m.LogHeight], opening{m, rows.Rows(from-first, to-first), from, len(out.Sums)})
			out.Sums = append(out.Sums, OpenSumOf[T]{Round: r.Kind, Mat: i})
		}
	}
	return byHeight
}

// openPart returns the sums of one opening, by opening point and column.
func (o *OpenerOf[T]) openPart(part opening, shard int) [][]T {
	if set, ok := o.j.matrixSamples(part.mat); ok {
		return o.openSample(part.mat, set, part.rows, shard)
	}
	return o.sums(part.mat, part.rows, part.from, part.mat.LogHeight)
}

// Opens returns the committed rows of a matrix whose sums a shard gives in an Open step.
func (j *Job) Opens(s *StepOf[field.E], m *system.Mat, shard int) (from, to int) {
	return j.openedRows(s.Spread, m, shard)
}

// openedRows returns the committed rows of a matrix that a shard sums in an Open step: its sample, or its intersection
// with one coset. The range is empty if from >= to. The coset is the first, unless spread selects it by the matrix's
// height. Matrices of one height use the same coset, so that they can share their weights.
func (j *Job) openedRows(spread bool, m *system.Mat, shard int) (from, to int) {
	if set, ok := j.matrixSamples(m); ok {
		return set.Rows(shard)
	}
	coset := 0
	if spread {
		// There are 2^LogBlowup cosets. The tallest matrices use coset 0, those of half that height use coset 1, and so
		// on cyclically, so that the work falls on different shards.
		coset = (j.LogMax() - j.LDELog(m)) % (1 << j.Sys.FRI.LogBlowup)
	}
	from, to = j.Among(m, j.LDELog(m), shard)
	return max(from, coset<<m.LogHeight), min(to, (coset+1)<<m.LogHeight)
}

// OpenerOf evaluates committed matrices outside their domain, as weighted sums of the rows of one coset
// (field.Ext.BarycentricWeights). For a matrix of N trace rows, the first N committed rows are such a coset. An
// OpenerOf caches the weights, and is not safe for concurrent use.
type OpenerOf[T field.Element] struct {
	j       *Job
	each    func(n int, body func(from, to int))
	zeta    T
	weights map[weightsKey][]T
}

// weightsKey identifies the weights of the committed rows [from, from+n), in a coset of 2^log points, for matrices with
// 2^logHeight trace rows. next selects the next row's point instead of ζ.
type weightsKey struct {
	logHeight, log, from, n int
	next                    bool
}

// NewOpenerOf prepares to open at zeta.
func NewOpenerOf[T field.Element](j *Job, each func(n int, body func(from, to int)), zeta T) *OpenerOf[T] {
	return &OpenerOf[T]{j: j, each: each, zeta: zeta, weights: map[weightsKey][]T{}}
}

// Sums returns the partial sums of some rows of a matrix, by opening point and column. rows begins at the committed row
// from. Only the rows in the first coset count, and the result is nil if there are no such rows.
func (o *OpenerOf[T]) Sums(m *system.Mat, rows matrix.Matrix, from int) [][]T {
	n := min(rows.Height(), 1<<m.LogHeight-from)
	if n <= 0 {
		return nil
	}
	return o.sums(m, rows.Rows(0, n), from, m.LogHeight)
}

// sums is Sums for rows that lie within any one coset of 2^log points, and for the polynomials through that coset.
func (o *OpenerOf[T]) sums(m *system.Mat, rows matrix.Matrix, from, log int) [][]T {
	x, n := field.Over[T](o.j.Sys.Ext), rows.Height()
	var weights [][]T
	for k, z := range openingPoints(o.j, m, o.zeta) {
		key := weightsKey{m.LogHeight, log, from, n, k == 1}
		w, ok := o.weights[key]
		if !ok {
			w = o.rowWeights(o.j.LDELog(m), log, from, n, z)
			o.weights[key] = w
		}
		weights = append(weights, w)
	}
	parts := scratchPool[*field.RowSumOf[T]]{newValue: func() *field.RowSumOf[T] { return x.NewRowSum(m.Width, len(weights)) }}
	o.each((n+openRowsPerTask-1)/openRowsPerTask, func(a, b int) {
		part := parts.take()
		lo, hi := a*openRowsPerTask, min(b*openRowsPerTask, n)
		w := make([][]T, len(weights))
		for k := range weights {
			w[k] = weights[k][lo:hi]
		}
		part.Add(rows.Values[lo*m.Width:hi*m.Width], m.Width, w)
		parts.put(part)
	})
	total := o.merge(parts.idle)
	out := make([][]T, len(weights))
	for k := range out {
		out[k] = total.Sum(k)
	}
	return out
}

// merge adds up the sums of all workers, as a tree of fan-in 8 whose groups are added in parallel.
func (o *OpenerOf[T]) merge(parts []*field.RowSumOf[T]) *field.RowSumOf[T] {
	const group = 8
	for step := 1; step < len(parts); step *= group {
		o.each((len(parts)+step*group-1)/(step*group), func(a, b int) {
			for first := a * step * group; first < b*step*group; first += step * group {
				for i := first + step; i < min(first+step*group, len(parts)); i += step {
					parts[first].Merge(parts[i])
				}
			}
		})
	}
	return parts[0]
}

// openRowsPerTask is the minimum number of rows that a worker takes at a time.
const openRowsPerTask = 256

// rowWeights returns the barycentric weights at z of the committed rows [from, from+n), which lie in one coset of 2^log
// points among 2^logRows rows. z must not be in that coset. The cosets lie in the base field, and checkStep refuses a ζ
// in the base field, which is drawn only with negligible probability.
func (o *OpenerOf[T]) rowWeights(logRows, log, from, n int, z T) []T {
	x, f := field.Over[T](o.j.Sys.Ext), o.j.Sys.Ext.Base
	shift := o.j.rowPoint(logRows, from>>log<<log) // The point of the coset's first row is its shift.
	from %= 1 << log
	w := make([]T, n)
	o.each((n+reduceRowsPerTask-1)/reduceRowsPerTask, func(a, b int) {
		lo, hi := a*reduceRowsPerTask, min(b*reduceRowsPerTask, n)
		points := make([]field.Elem, hi-lo)
		f.CosetReversed(points, shift, log, from+lo)
		x.BarycentricWeights(w[lo:hi], z, shift, log, points)
	})
	return w
}

// openingPoints are the points at which a matrix is opened.
func openingPoints[T field.Element](j *Job, m *system.Mat, zeta T) []T {
	if !m.Next {
		return []T{zeta}
	}
	return []T{zeta, field.Over[T](j.Sys.Ext).MulBase(zeta, j.Sys.RowStep(m))}
}
