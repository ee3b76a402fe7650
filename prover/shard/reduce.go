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
func (p *participant[T]) reduce(seen *SeenOf[T], h, shard int) []T {
	key := wordKey{h, shard}
	if p.reduced[key] != nil {
		return p.reduced[key]
	}
	count, size := p.reducedTogether(h), 1<<(h-p.job.Plan.LogShards)
	first, word := shard-shard%count, make([]T, count*size)
	extended := p.extendReduced(word, seen, h, first)
	for k := range count {
		part := word[k*size:][:size] // The first part keeps the capacity of the whole word, for extendReduced.
		if !extended {
			parallel.Blocks(p.dev.For, size, 4*lightValues, func(from, to int) { clear(part[from:to]) })
			p.reducer(seen, h, first+k).AddTo(part, h, (first+k)*size, p.ch.Zeta)
		}
		p.reduced[wordKey{h, first + k}] = part
	}
	return p.reduced[key]
}

// reducedTogether is the number of neighbouring shards whose openings of one log height are reduced at once. A participant
// that has many shards which are smaller than a coset reduces whole cosets, because it can extend one coset to the others.
func (p *participant[T]) reducedTogether(h int) int {
	j := p.job
	perCoset := 1 << (j.Plan.LogShards - j.logBlocks())
	if 2*p.reducing < 3*perCoset || h-j.Plan.LogShards < 1 || !p.extendsCodeword(h) {
		return 1
	}
	return perCoset
}

// reducer has taken the shard's rows of one log height.
func (p *participant[T]) reducer(seen *SeenOf[T], h, shard int) *ReducerOf[T] {
	j, red := p.job, p.NewReducer(seen.Claims)
	for r, round := range j.Rounds {
		for m := range round.Mats {
			if seen.has(round.Kind) && j.LDELog(&round.Mats[m]) == h {
				red.Take(r, m, p.shardRows(round.Kind, m, shard))
			}
		}
	}
	return red
}

// extendedFrom is how many columns for each worker make it cheaper to extend a codeword than to
// reduce more rows: the extension is one panel, and so the work of one, unless it is made in blocks.
// It is 48 in a 31-bit field, and 12 in Goldilocks, where reducing a column costs more.
const extendedFrom = 48 * 16 / (field.WordBytes * field.WordBytes)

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
	return columns >= extendedFrom*workers
}

// extendsCodeword is ExtendsCodeword for the committed rows of one log height, which may not be at hand.
func (p *participant[T]) extendsCodeword(h int) bool {
	j := p.job
	return p.sharesSlot() || j.keyLacksRows(h) || ExtendsCodeword(j.Rounds, h-j.Sys.FRI.LogBlowup, p.dev.Workers())
}

// extendReduced makes the reduced openings from a shard on from one coset of them, and reports whether it could.
// Where the opened values are those of the columns' polynomials, the codeword is a polynomial too, of
// less than the traces' degree.
func (p *participant[T]) extendReduced(word []T, seen *SeenOf[T], h, shard int) bool {
	j := p.job
	f, b := j.Sys.Ext.Base, j.Sys.FRI.LogBlowup
	n, size := 1<<(h-b), 1<<(h-j.Plan.LogShards)
	from := shard * size
	if len(word) < n || n < 2 || !p.extendsCodeword(h) {
		return false
	}
	source, ok := p.direct[h]
	known := p.reduced[wordKey{h, source}]
	if !ok || cap(known) < n {
		if p.direct[h], source = shard, shard; len(word) == n {
			return false
		}
		known = word[:n]
		p.reducer(seen, h, shard).AddTo(known, h, from, p.ch.Zeta)
	}
	cosets := make([][]field.Elem, 1<<b)
	for k := range len(word) / n {
		cosets[from/n+k] = field.Flatten(word[k*n:][:n])
	}
	p.extendCosets(cosets, field.Flatten(known[:n]), field.Stride[T](), h-b, ntt.Reversed, j.shardShift(h, source), f.Generator())
	// This frees the transform's buffers. Shards smaller than a coset keep them for the next coset, and codeword frees them.
	if size >= n {
		memory.Shed()
	}
	// Other rows would cost a transform, and the claims are the participant's own or have been checked.
	if p.frugal || j.keyLacksRows(h) || p.sharesSlot() && p.trueClaims[h] {
		return true
	}
	// The claims may be another's, and false, and a result must not depend on how it is made. Claims
	// that are off by δ at the points z put the extension off by a multiple of Σ δ/(Z(z)·(z - x)) at x,
	// where Z vanishes on the known coset: for two points that is zero at two x only if every δ is.
	var direct [2]T
	p.reducer(seen, h, shard).addRows(direct[:], h, from, size-len(direct), p.ch.Zeta)
	p.trueClaims[h] = slices.Equal(direct[:], word[size-len(direct):size])
	return p.trueClaims[h]
}

// ReducerOf adds up reduced openings: Σ α^k (f(z) - f(x))/(z - x) over the matrices of a
// height that it has taken.
type ReducerOf[T field.Element] struct {
	dev    device.Device
	j      *Job
	claims *ClaimsOf[T]
	taken  map[int][]reduction[T]
	// addRows is AddTo without the first skip rows that were taken. It is a field instead of a method,
	// so that importers do not compile the field arithmetic again.
	addRows func(word []T, h, from, skip int, zeta T)
}

// reduction is one matrix's part.
type reduction[T field.Element] struct {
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
	r := &ReducerOf[T]{dev: p.dev, j: p.job, claims: c, taken: map[int][]reduction[T]{}}
	powers := p.x.NewPowers(c.Alpha, widest)
	r.addRows = func(word []T, h, from, skip int, zeta T) { addRows(r, powers, word, h, from, skip, zeta) }
	return r
}

// Take notes committed rows of a matrix, from the same place on for all matrices of a
// height.
func (r *ReducerOf[T]) Take(round, mat int, rows matrix.Matrix) {
	h := r.j.LDELog(&r.j.Rounds[round].Mats[mat])
	r.taken[h] = append(r.taken[h], reduction[T]{rows, r.claims.Starts[round][mat], r.claims.Sums[round][mat]})
}

// Heights are the log heights of the matrices taken, in ascending order.
func (r *ReducerOf[T]) Heights() []int { return slices.Sorted(maps.Keys(r.taken)) }

// reduceRows rows are reduced at a time: their points' inverses serve all matrices of the
// height, and stay in the first level of cache.
const reduceRows = 512

// AddTo adds to word, the codeword of log height h at committed rows from, from+1, …, the
// openings of the matrices taken.
func (r *ReducerOf[T]) AddTo(word []T, h, from int, zeta T) {
	r.addRows(word, h, from, 0, zeta)
}

func addRows[T field.Element](r *ReducerOf[T], powers *field.PowersOf[T], word []T, h, from, skip int, zeta T) {
	x, f := field.Over[T](r.j.Sys.Ext), r.j.Sys.Ext.Base
	points := []T{zeta, x.MulBase(zeta, f.Root(h-r.j.Sys.LogCosets()))}
	var claimed []T // by point: Σ start·sum over the matrices
	for _, m := range r.taken[h] {
		for k := range m.starts {
			if k == len(claimed) {
				claimed = append(claimed, x.Zero())
			}
			claimed[k] = x.Add(claimed[k], x.Mul(m.starts[k], m.sums[k]))
		}
	}
	r.dev.For((len(word)+reduceRows-1)/reduceRows, func(a, b int) {
		var at [reduceRows]field.Elem
		var here [reduceRows]T
		var inv [reduceRows]T
		var terms [2][reduceRows]T // by point, what is left to divide by z - x
		for lo := a * reduceRows; lo < min(b*reduceRows, len(word)); lo += reduceRows {
			n := min(reduceRows, len(word)-lo)
			f.CosetReversed(at[:n], f.Generator(), h, from+skip+lo)
			for k := range claimed {
				for i := range terms[k][:n] {
					terms[k][i] = claimed[k]
				}
			}
			for _, m := range r.taken[h] {
				w := m.rows.Width
				powers.RowDots(here[:n], m.rows.Values[(skip+lo)*w:][:n*w], w, w)
				for k := range m.starts {
					x.ScaleAddVec(terms[k][:n], x.Neg(m.starts[k]), here[:n])
				}
			}
			for k := range claimed {
				x.InverseDifferences(inv[:n], points[k], at[:n])
				x.MulAddVec(word[lo:lo+n], terms[k][:n], inv[:n])
			}
		}
	})
}
