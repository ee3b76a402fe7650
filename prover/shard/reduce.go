package shard

import (
	"maps"
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/memory"
	"rpp-node/prover/ntt"
)

// NewClaims prepares the opened values for the reduction: values[r][m][k] are those of
// opening k of matrix m of commitment r. Powers of α are counted for each height.
func NewClaims(j *Job, alpha field.E, values [][][][]field.E) *Claims {
	x := j.Sys.Ext
	c := &Claims{Alpha: alpha}
	next := map[int]field.E{}
	for r := range j.Rounds {
		var starts, sums [][]field.E
		for m := range j.Rounds[r].Mats {
			mat := &j.Rounds[r].Mats[m]
			var st, su []field.E
			for _, v := range values[r][m] {
				start, ok := next[mat.LogHeight]
				if !ok {
					start = x.One()
				}
				var sum field.E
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
func (p *Participant) reduce(seen *Seen, h, shard int) []field.E {
	j, key := p.job, wordKey{h, shard}
	if word := p.reduced[key]; word != nil {
		return word
	}
	red := p.NewReducer(seen.Claims)
	for r, round := range j.Rounds {
		for m := range round.Mats {
			if seen.has(round.Kind) && j.LDELog(&round.Mats[m]) == h {
				red.Take(r, m, p.shardRows(round.Kind, m, shard))
			}
		}
	}
	word := make([]field.E, 1<<(h-j.Plan.LogShards))
	if p.part.Alone {
		red.fill(word, h, shard*len(word), p.ch.Zeta)
	} else { // claims may be another's, and false: the result must not depend on how it is made
		red.AddTo(word, h, shard*len(word), p.ch.Zeta)
	}
	p.reduced[key] = word
	return word
}

// Reducer adds up reduced openings: Σ α^k (f(z) - f(x))/(z - x) over the matrices of a
// height that it has taken.
type Reducer struct {
	dev    device.Device
	j      *Job
	claims *Claims
	powers *field.Powers // of α
	taken  map[int][]reduction
}

// reduction is one matrix's part.
type reduction struct {
	rows         matrix.Matrix
	starts, sums []field.E // by point
}

// NewReducer prepares a reduction. The conductor has one for what is not cut.
func (p *Participant) NewReducer(c *Claims) *Reducer {
	widest := 0
	for _, r := range p.job.Rounds {
		for _, m := range r.Mats {
			widest = max(widest, m.Width)
		}
	}
	return &Reducer{
		dev: p.dev, j: p.job, claims: c, taken: map[int][]reduction{},
		powers: p.job.Sys.Ext.NewPowers(c.Alpha, widest),
	}
}

// Take notes committed rows of a matrix, from the same place on for all matrices of a
// height.
func (r *Reducer) Take(round, mat int, rows matrix.Matrix) {
	h := r.j.LDELog(&r.j.Rounds[round].Mats[mat])
	r.taken[h] = append(r.taken[h], reduction{rows, r.claims.Starts[round][mat], r.claims.Sums[round][mat]})
}

// Heights are the log heights of the matrices taken, in ascending order.
func (r *Reducer) Heights() []int { return slices.Sorted(maps.Keys(r.taken)) }

// reduceRows rows are reduced at a time: their points' inverses serve all matrices of the
// height, and stay in the first level of cache.
const reduceRows = 512

// extendedFrom is how many columns for each worker make it cheaper to extend a codeword than to
// reduce more rows: the extension is one panel, and so the work of one.
const extendedFrom = 48

// ExtendsCodeword reports whether the reduced openings of so many columns of one height are extended
// from one coset, which takes a transform's buffers.
func ExtendsCodeword(columns, workers int) bool { return columns >= extendedFrom*workers }

// fill is AddTo for a word of zeros. Opened values are those of the columns' polynomials, so the
// codeword is one too, of less than the traces' degree: one coset determines the others.
func (r *Reducer) fill(word []field.E, h, from int, zeta field.E) {
	f, log, columns := r.j.Sys.Ext.Base, h-r.j.Sys.FRI.LogBlowup, 0
	for _, m := range r.taken[h] {
		columns += m.rows.Width
	}
	n := 1 << log
	if len(word) <= n || !ExtendsCodeword(columns, r.dev.Workers()) {
		r.AddTo(word, h, from, zeta)
		return
	}
	r.AddTo(word[:n], h, from, zeta)
	cosets := make([][]field.Elem, len(word)/n)
	for k := 1; k < len(cosets); k++ {
		cosets[k] = coefficients(word[k*n:][:n])
	}
	ntt.ExtendCosets(f, r.dev.For, cosets, coefficients(word[:n]), field.MaxDegree, log, ntt.Reversed, f.One(), f.One())
	memory.Shed() // the transform's buffers, before the trees of folding need more
}

// AddTo adds to word, the codeword of log height h at committed rows from, from+1, …, the
// openings of the matrices taken.
func (r *Reducer) AddTo(word []field.E, h, from int, zeta field.E) {
	x, f := r.j.Sys.Ext, r.j.Sys.Ext.Base
	points := []field.E{zeta, x.MulBase(zeta, f.Root(h-r.j.Sys.FRI.LogBlowup))}
	var claimed []field.E // by point: Σ start·sum over the matrices
	for _, m := range r.taken[h] {
		for k := range m.starts {
			if k == len(claimed) {
				claimed = append(claimed, field.E{})
			}
			claimed[k] = x.Add(claimed[k], x.Mul(m.starts[k], m.sums[k]))
		}
	}
	r.dev.For((len(word)+reduceRows-1)/reduceRows, func(a, b int) {
		var at [reduceRows]field.Elem
		var here [reduceRows]field.E
		var inv [reduceRows]field.E
		var terms [2][reduceRows]field.E // by point, what is left to divide by z - x
		for lo := a * reduceRows; lo < min(b*reduceRows, len(word)); lo += reduceRows {
			n := min(reduceRows, len(word)-lo)
			f.CosetReversed(at[:n], f.Generator(), h, from+lo)
			for k := range claimed {
				for i := range terms[k][:n] {
					terms[k][i] = claimed[k]
				}
			}
			for _, m := range r.taken[h] {
				w := m.rows.Width
				r.powers.RowDots(here[:n], m.rows.Values[lo*w:(lo+n)*w], w, w)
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
