package shard

import (
	"maps"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
)

// This file computes the reduced openings (the DEEP quotients), which are the inputs of FRI. There is one codeword for
// each matrix height. Its value at the point x of a committed row is
//
//	Σ α^k·(f_k(z_k) - f_k(x))/(z_k - x)
//
// where k numbers the pairs of a column f_k of that height and a point z_k at which that column is opened. For
// example, if a matrix of 3 columns is opened at ζ and at the next row's point, and a matrix of 2 columns at ζ only,
// the three openings start at α^0, α^3 and α^6. The claims are the opened values f(z).
//
// The committed rows consist of consecutive cosets, as many as the blow-up factor. Independently, they are divided into
// equal ranges, called shards, and each participant of a proof computes some shards of a codeword. There are two ways
// to do that, which give the same result:
//   - Direct reduction evaluates the sum at each row (ReducerOf). Its cost grows with the number of columns.
//   - Extension reduces only one coset directly, the source coset, and derives the other cosets from it by an NTT
//     (extendReduced). That is cheaper for wide tables. It works because, if the claims are true, the codeword is a
//     polynomial that, like the columns, is determined by any one coset.
//
// For example, take a wide table with a blow-up of 4 and 16 shards, and a participant that is asked for shards 0 to 7:
//
//	coset    |     0      |     1      |     2      |     3      |
//	shards   |   0 - 3    |   4 - 7    |   8 - 11   |  12 - 15   |
//	method   |   direct   |  extended  |   other participants    |
//
// The call of reduce for shard 0 computes the shards 0 to 3 as one batch, which becomes the source coset. The call for
// shard 4 extends it to the shards 4 to 7. The other six calls find their results in the cache.

// NewClaimsOf prepares the opened values for the reduction. v = values[r][m][k] holds the columns of matrix m of
// commitment r at the matrix's k-th point. For each such opening, Sums gets Σ α^i·v[i], and Starts gets the power of α
// at which the opening starts. The powers begin at α^0 for each height.
func NewClaimsOf[T field.Element](j *Job, alpha T, values [][][][]T) *ClaimsOf[T] {
	x := field.Over[T](j.Sys.Ext)
	c := &ClaimsOf[T]{Alpha: alpha}
	next := map[int]T{} // by log height, the power of α at which the next opening starts
	for r := range j.Rounds {
		var starts, sums [][]T
		for m := range j.Rounds[r].Mats {
			mat := &j.Rounds[r].Mats[m]
			var matStarts, matSums []T
			for _, v := range values[r][m] {
				start, ok := next[mat.LogHeight]
				if !ok {
					start = x.One()
				}
				var sum T
				for k := len(v) - 1; k >= 0; k-- {
					sum = x.Add(x.Mul(sum, alpha), v[k])
				}
				matStarts, matSums = append(matStarts, start), append(matSums, sum)
				next[mat.LogHeight] = x.Mul(start, x.Exp(alpha, uint64(len(v))))
			}
			starts, sums = append(starts, matStarts), append(sums, matSums)
		}
		c.Starts, c.Sums = append(c.Starts, starts), append(c.Sums, sums)
	}
	return c
}

// reduce returns the reduced openings of the shard's rows of one log height. It computes and caches those of the shard's
// whole batch (see reduceBatchSize). seen has the step's inputs, including the claims.
func (p *participant[T]) reduce(seen *SeenOf[T], logHeight, shard int) []T {
	key := codewordKey{logHeight, shard}
	if p.reducedOpenings[key] != nil {
		return p.reducedOpenings[key]
	}
	count, size := p.reduceBatchSize(logHeight), 1<<(logHeight-p.job.Plan.LogShards)
	first, codeword := shard-shard%count, make([]T, count*size)
	extended := p.extendReduced(codeword, seen, logHeight, first)
	for k := range count {
		part := codeword[k*size:][:size] // The capacity is not clipped, because cachedSourceCoset needs it.
		if !extended {
			parallel.Blocks(p.dev.For, size, 4*copyValuesPerTask, func(from, to int) { clear(part[from:to]) })
			p.shardReducer(seen, logHeight, first+k).AddTo(part, logHeight, (first+k)*size, p.challenges.Zeta)
		}
		p.reducedOpenings[codewordKey{logHeight, first + k}] = part
	}
	return p.reducedOpenings[key]
}

// reduceBatchSize is the number of neighbouring shards whose openings of one log height are reduced at once. Extension
// works on whole cosets, so a batch is the shards of one coset if extension pays, and otherwise one shard. With 4 shards
// in a coset, it takes at least 6 requested shards to pay. If a shard is a coset or larger, a batch is always one shard.
func (p *participant[T]) reduceBatchSize(logHeight int) int {
	j := p.job
	perCoset := 1 << (j.Plan.LogShards - j.logBlocks())
	fewShards := 2*p.reduceShardCount < 3*perCoset // The requested shards amount to less than 1.5 cosets.
	singleRowShards := logHeight-j.Plan.LogShards < 1
	if fewShards || singleRowShards || !p.extendsCodeword(logHeight) {
		return 1
	}
	return perCoset
}

// shardReducer returns a reducer over the shard's rows of all matrices of one log height.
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

// extendColumnsPerWorkerMin is the number of columns per worker (thread) from which extension is cheaper than direct
// reduction. It is 48 in a 31-bit field, and 12 in Goldilocks, where reducing a column costs more.
//
// The threshold is per worker because all workers share a direct reduction. An NTT is normally divided among them by
// groups of columns, and a codeword is only one such group, so one worker extends it unless ntt.InBlocks holds.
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
		workers = 2 // All workers then share the NTT, but it takes up to twice the work.
	}
	return columns >= extendColumnsPerWorkerMin*workers
}

// extendsCodeword reports whether extension pays for the committed rows of one log height. It does for wide tables
// (ExtendsCodeword). It also does if the rows may not be in memory, because direct reduction would then need an NTT of
// all columns: either several cosets take turns in one buffer (sharesSlot), or the proving key does not store the rows
// (keyLacksRows).
func (p *participant[T]) extendsCodeword(logHeight int) bool {
	j := p.job
	return p.sharesSlot() || j.keyLacksRows(logHeight) || ExtendsCodeword(j.Rounds, logHeight-j.Sys.FRI.LogBlowup, p.dev.Workers())
}

// extendReduced tries to fill codeword, which begins at the given shard, by extending the source coset. If there is no
// source coset yet, the first coset of codeword becomes the source.
//
// It reports whether codeword is complete. If not, its contents are unspecified, and the caller must reduce the rows
// directly.
func (p *participant[T]) extendReduced(codeword []T, seen *SeenOf[T], logHeight, shard int) (complete bool) {
	j := p.job
	cosetRows, shardRows := 1<<(logHeight-j.Sys.FRI.LogBlowup), 1<<(logHeight-j.Plan.LogShards)
	if len(codeword) < cosetRows || cosetRows < 2 || !p.extendsCodeword(logHeight) {
		return false // Extension is impossible, or does not pay.
	}
	source, sourceShard := p.cachedSourceCoset(logHeight, cosetRows)
	if source == nil {
		p.directlyReducedShard[logHeight] = shard
		if len(codeword) == cosetRows {
			return false // codeword is only the source coset, which the caller reduces and caches for later calls.
		}
		source, sourceShard = codeword[:cosetRows], shard
		p.shardReducer(seen, logHeight, shard).AddTo(source, logHeight, shard*shardRows, p.challenges.Zeta)
	}
	p.extendSourceCoset(codeword, logHeight, shard, source, sourceShard)
	return p.verifyExtension(codeword, seen, logHeight, shard)
}

// cachedSourceCoset returns the reduced openings of the source coset, and the shard at which it begins. source is nil
// if no whole coset has been reduced yet.
func (p *participant[T]) cachedSourceCoset(logHeight, cosetRows int) (source []T, firstShard int) {
	firstShard, ok := p.directlyReducedShard[logHeight]
	// The shards of a batch are consecutive slices of one array, so the first shard's capacity spans the batch.
	cached := p.reducedOpenings[codewordKey{logHeight, firstShard}]
	batch := cached[:cap(cached)]
	if !ok || len(batch) < cosetRows {
		return nil, 0
	}
	return batch[:cosetRows], firstShard
}

// extendSourceCoset computes the cosets of codeword, which begins at shard, from the coset source, which begins at
// sourceShard.
func (p *participant[T]) extendSourceCoset(codeword []T, logHeight, shard int, source []T, sourceShard int) {
	j := p.job
	f, logBlowup := j.Sys.Ext.Base, j.Sys.FRI.LogBlowup
	cosetRows, shardRows := len(source), 1<<(logHeight-j.Plan.LogShards)
	firstCoset := shard * shardRows / cosetRows
	cosets := make([][]field.Elem, 1<<logBlowup) // the destinations; nil for the cosets outside codeword
	for k := range len(codeword) / cosetRows {
		cosets[firstCoset+k] = field.Flatten(codeword[k*cosetRows:][:cosetRows])
	}
	p.extendCosets(cosets, field.Flatten(source), field.Stride[T](), logHeight-logBlowup, ntt.Reversed, j.shardShift(logHeight, sourceShard), f.Generator())
	// Free the transform's buffers. If shards are smaller than a coset, the buffers stay for the next coset, and
	// participant.codeword frees them.
	if shardRows >= cosetRows {
		memory.Shed()
	}
}

// verifyExtension reports whether an extended codeword may be used, which requires true claims. It records the result
// of its check in p.claimsVerified. The check reads committed rows, which costs an NTT if they are not in memory. In
// that case it is skipped if the claims are already known to be true.
func (p *participant[T]) verifyExtension(codeword []T, seen *SeenOf[T], logHeight, shard int) bool {
	// A frugal participant recomputes rows instead of storing them. Like one whose key lacks the rows, it does all
	// shards, so it has computed the claims itself.
	if p.mode == Frugal || p.job.keyLacksRows(logHeight) {
		return true
	}
	if p.sharesSlot() && p.claimsVerified[logHeight] {
		return true
	}
	p.claimsVerified[logHeight] = p.matchesDirectReduction(codeword, seen, logHeight, shard)
	return p.claimsVerified[logHeight]
}

// matchesDirectReduction checks an extended codeword, which begins at the given shard. If another participant has
// supplied false claims, the extension differs from the direct reduction, but a result must not depend on the method.
//
// Comparing two rows is enough to detect that. Claims that are off by δ at the points z put the extension off by a
// multiple of Σ δ/(Z(z)·(z - x)) at x, where Z vanishes on the source coset. With at most two points z, that sum is zero
// at two values of x only if every δ is zero. The multiple is Z(x), so the comparison takes the shard's last rows: its
// first rows may lie in the source coset.
func (p *participant[T]) matchesDirectReduction(codeword []T, seen *SeenOf[T], logHeight, shard int) bool {
	size := 1 << (logHeight - p.job.Plan.LogShards)
	var direct [2]T
	p.shardReducer(seen, logHeight, shard).addRows(direct[:], logHeight, shard*size, size-len(direct), p.challenges.Zeta)
	return slices.Equal(direct[:], codeword[size-len(direct):size])
}

// ReducerOf computes reduced openings, Σ α^k·(f(z) - f(x))/(z - x). Take adds a matrix to the sum of its height, and
// AddTo evaluates that sum.
type ReducerOf[T field.Element] struct {
	dev         device.Device
	j           *Job
	claims      *ClaimsOf[T]
	byLogHeight map[int][]reductionInput[T]
	// addRows is AddTo without the first skip rows that were taken. It is a field instead of a method,
	// so that importers do not compile the field arithmetic again.
	addRows func(codeword []T, logHeight, from, skip int, zeta T)
}

// reductionInput holds one matrix's rows, and its entries of ClaimsOf.Starts and ClaimsOf.Sums.
type reductionInput[T field.Element] struct {
	rows         matrix.Matrix
	starts, sums []T // by point
}

// NewReducer returns a reducer for the claims, which has no matrices yet.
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

// Take adds committed rows of a matrix to the reduction. For all matrices of one height, rows must begin at the same
// committed row.
func (r *ReducerOf[T]) Take(round, mat int, rows matrix.Matrix) {
	logHeight := r.j.LDELog(&r.j.Rounds[round].Mats[mat])
	r.byLogHeight[logHeight] = append(r.byLogHeight[logHeight], reductionInput[T]{rows, r.claims.Starts[round][mat], r.claims.Sums[round][mat]})
}

// Heights are the log heights of the matrices taken, in ascending order.
func (r *ReducerOf[T]) Heights() []int { return slices.Sorted(maps.Keys(r.byLogHeight)) }

// reduceRowsPerTask is the number of rows that are reduced at a time. The inverses 1/(z - x) of these rows serve all
// matrices of the height, and stay in the first-level cache.
const reduceRowsPerTask = 512

// AddTo adds the reduced openings of the taken matrices of one log height to codeword. Both codeword and the taken rows
// begin at the committed row from.
func (r *ReducerOf[T]) AddTo(codeword []T, logHeight, from int, zeta T) {
	r.addRows(codeword, logHeight, from, 0 /* skip */, zeta)
}

// addRows implements ReducerOf.addRows. For each point z, it adds (Σ start·sum - Σ start·dot)/(z - x), where the sums
// are over the matrices, and dot = Σ α^j·row[j]. A row's dot serves both points, so each matrix is read once.
func addRows[T field.Element](r *ReducerOf[T], powers *field.PowersOf[T], codeword []T, logHeight, from, skip int, zeta T) {
	x, f := field.Over[T](r.j.Sys.Ext), r.j.Sys.Ext.Base
	points := []T{zeta, x.MulBase(zeta, f.Root(logHeight-r.j.Sys.LogCosets()))} // ζ and the next row's point
	claimed := claimedSums(x, r.byLogHeight[logHeight])
	r.dev.For((len(codeword)+reduceRowsPerTask-1)/reduceRowsPerTask, func(fromTask, toTask int) {
		var xs [reduceRowsPerTask]field.Elem
		var rowDots [reduceRowsPerTask]T
		var inv [reduceRowsPerTask]T
		var terms [2][reduceRowsPerTask]T // by point, what is left to divide by z - x
		for lo := fromTask * reduceRowsPerTask; lo < min(toTask*reduceRowsPerTask, len(codeword)); lo += reduceRowsPerTask {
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

// claimedSums returns Σ start·sum over the matrices, for each point at which one of them is opened.
func claimedSums[T field.Element](x field.Arithmetic[T], inputs []reductionInput[T]) (byPoint []T) {
	for _, m := range inputs {
		for k := range m.starts {
			if k == len(byPoint) {
				byPoint = append(byPoint, x.Zero())
			}
			byPoint[k] = x.Add(byPoint[k], x.Mul(m.starts[k], m.sums[k]))
		}
	}
	return byPoint
}
