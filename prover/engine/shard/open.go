package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// This file evaluates ("opens") the committed columns at the out-of-domain point ζ, and at the next row's point where
// needed. The rows are divided into ranges, the shards, which may be on different machines. So it uses the barycentric
// formula, which gives a polynomial f of degree below N as a weighted sum of its values on a coset s·H of N points:
//
//	f(z) = Σ w_x·f(x) over x in s·H,   w_x = ((z/s)^N - 1)/N · x/(z - x)
//
// Each shard sums over its own rows of the coset, and the coordinator adds the partial sums. The committed rows are in
// bit-reversed order, so any aligned run of N rows can serve as the coset, and the choice decides which shards have
// work. For example, with 8 shards and a blow-up of 4, each coset covers 2 shards:
//
//	by default      Every sharded matrix uses its first coset, so shards 0 and 1 do all the work.
//	StepOf.Spread   The tallest matrices use shards 0 and 1, those of half that height use 2 and 3, and so on.
//	Plan.Even       Where possible, every shard sums a smaller coset of its own rows, called its sample (even.go).
//
// The participant selects the rows (open, OpenedRows), and an OpenerOf computes their weights and their sum.

// opening is the part of one matrix that one shard sums.
type opening struct {
	mat      *system.Mat
	rows     matrix.Matrix
	from     int // the index of the first of rows among the matrix's committed rows
	sumIndex int // the index in the shard's ResultOf.Sums
}

// open returns each shard's partial sums for every sharded matrix. The caller must pass no more shards than the
// participant can hold in memory at once (see assignSlots).
func (p *participant[T]) open(s *StepOf[T], shards ...int) []ResultOf[T] {
	out := make([]ResultOf[T], len(shards))
	var tasks []func()
	for i, shard := range shards {
		for _, sameHeight := range p.prepareOpenings(s, shard, &out[i]) {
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

// prepareOpenings computes the rows that a shard opens, if they are missing, and appends an empty sum to out for each
// matrix. It returns the openings by log height, because the matrices of one height share their weights.
func (p *participant[T]) prepareOpenings(s *StepOf[T], shard int, out *ResultOf[T]) map[int][]opening {
	byHeight := map[int][]opening{}
	for _, r := range p.job.Rounds {
		isOpened := func(m *system.Mat) bool {
			from, to := p.job.OpenedRows(s.Spread, m, shard)
			return from < to && s.Seen.includesRound(r.Kind)
		}
		p.extendSelected(r.Kind, isOpened, shard)
		for i := range r.Mats {
			m := &r.Mats[i]
			if !isOpened(m) {
				continue
			}
			from, to := p.job.OpenedRows(s.Spread, m, shard)
			rows := p.shardRows(r.Kind, i, shard)
			shardStart := shard * rows.Height()
			part := opening{mat: m, rows: rows.Rows(from-shardStart, to-shardStart), from: from, sumIndex: len(out.Sums)}
			byHeight[m.LogHeight] = append(byHeight[m.LogHeight], part)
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

// OpenedRows returns the committed rows of a matrix that a shard sums in an Open step: its sample, or else its rows in
// the one coset on which the matrix is opened. The range is empty if from >= to. spread is StepOf.Spread.
func (j *Job) OpenedRows(spread bool, m *system.Mat, shard int) (from, to int) {
	if set, ok := j.matrixSamples(m); ok {
		return set.Rows(shard)
	}
	coset := 0
	if spread {
		// Each halving of the height moves on to the next of the 2^LogBlowup cosets, cyclically.
		coset = (j.LogMax() - j.LDELog(m)) % (1 << j.Sys.FRI.LogBlowup)
	}
	shardFrom, shardTo := j.Among(m, j.LDELog(m), shard)
	cosetFrom, cosetTo := coset<<m.LogHeight, (coset+1)<<m.LogHeight
	return max(shardFrom, cosetFrom), min(shardTo, cosetTo)
}

// OpenerOf evaluates committed matrices outside their domain, as weighted sums of the rows of one coset
// (field.Ext.BarycentricWeights). For a matrix of N trace rows, the first N committed rows are such a coset. An
// OpenerOf caches the weights, and is not safe for concurrent use.
type OpenerOf[T field.Element] struct {
	j       *Job
	each    func(n int, body func(from, to int)) // runs ranges of [0, n) in parallel
	zeta    T
	weights map[weightsKey][]T
}

// weightsKey identifies the weights of the committed rows [from, from+n), in a coset of 2^logCoset points, for matrices
// with 2^logHeight trace rows. next selects the next row's point instead of ζ.
type weightsKey struct {
	logHeight, logCoset, from, n int
	next                         bool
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

// sums returns the weighted sums of rows, by opening point and column. rows begins at the committed row from, and lies
// within one coset of 2^logCoset points.
func (o *OpenerOf[T]) sums(m *system.Mat, rows matrix.Matrix, from, logCoset int) [][]T {
	x, n := field.Over[T](o.j.Sys.Ext), rows.Height()
	var weights [][]T // by opening point and row
	for k, z := range OpeningPoints(o.j, m, o.zeta) {
		key := weightsKey{logHeight: m.LogHeight, logCoset: logCoset, from: from, n: n, next: k == 1}
		w, ok := o.weights[key]
		if !ok {
			w = o.rowWeights(o.j.LDELog(m), logCoset, from, n, z)
			o.weights[key] = w
		}
		weights = append(weights, w)
	}
	// Each worker adds its rows to an accumulator, and the accumulators are then merged.
	accumulators := scratchPool[*field.RowSumOf[T]]{newValue: func() *field.RowSumOf[T] { return x.NewRowSum(m.Width, len(weights)) }}
	taskCount := (n + openRowsPerTask - 1) / openRowsPerTask
	o.each(taskCount, func(fromTask, toTask int) {
		accumulator := accumulators.take()
		lo, hi := fromTask*openRowsPerTask, min(toTask*openRowsPerTask, n)
		w := make([][]T, len(weights))
		for k := range weights {
			w[k] = weights[k][lo:hi]
		}
		accumulator.Add(rows.Values[lo*m.Width:hi*m.Width], m.Width, w)
		accumulators.put(accumulator)
	})
	total := o.merge(accumulators.idle)
	out := make([][]T, len(weights))
	for k := range out {
		out[k] = total.Sum(k)
	}
	return out
}

// merge adds all parts into parts[0], and returns it. It works in passes: each pass adds every group of fanIn remaining
// parts into the group's first part, with the groups in parallel.
func (o *OpenerOf[T]) merge(parts []*field.RowSumOf[T]) *field.RowSumOf[T] {
	const fanIn = 8
	for stride := 1; stride < len(parts); stride *= fanIn { // The remaining parts are stride apart.
		groupSpan := stride * fanIn
		groupCount := (len(parts) + groupSpan - 1) / groupSpan
		o.each(groupCount, func(fromGroup, toGroup int) {
			for first := fromGroup * groupSpan; first < toGroup*groupSpan; first += groupSpan {
				for i := first + stride; i < min(first+groupSpan, len(parts)); i += stride {
					parts[first].Merge(parts[i])
				}
			}
		})
	}
	return parts[0]
}

// openRowsPerTask is the minimum number of rows that a worker takes at a time.
const openRowsPerTask = 256

// rowWeights returns the barycentric weights at z of the committed rows [from, from+n). The matrix has 2^logRows
// committed rows, and these lie in one coset of 2^logCoset points.
//
// z must not be in that coset. That holds because the cosets lie in the base field, where checkStep allows no ζ.
func (o *OpenerOf[T]) rowWeights(logRows, logCoset, from, n int, z T) []T {
	x, f := field.Over[T](o.j.Sys.Ext), o.j.Sys.Ext.Base
	cosetStart := from >> logCoset << logCoset // from, rounded down to a multiple of the coset's size
	shift := o.j.rowPoint(logRows, cosetStart) // The point of the coset's first row is its shift.
	offsetInCoset := from % (1 << logCoset)
	w := make([]T, n)
	taskCount := (n + reduceRowsPerTask - 1) / reduceRowsPerTask
	o.each(taskCount, func(fromTask, toTask int) {
		lo, hi := fromTask*reduceRowsPerTask, min(toTask*reduceRowsPerTask, n)
		points := make([]field.Elem, hi-lo)
		f.CosetReversed(points, shift, logCoset, offsetInCoset+lo)
		x.BarycentricWeights(w[lo:hi], z, shift, logCoset, points)
	})
	return w
}

// OpeningPoints are the points at which a matrix is opened.
func OpeningPoints[T field.Element](j *Job, m *system.Mat, zeta T) []T {
	if !m.Next {
		return []T{zeta}
	}
	return []T{zeta, field.Over[T](j.Sys.Ext).MulBase(zeta, j.Sys.RowStep(m))}
}
