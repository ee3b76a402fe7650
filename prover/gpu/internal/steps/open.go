package steps

import (
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/shard/sampling"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/system"
)

// ratios returns (a[i]·x + b)/(z - x) at the rows of each stripe i. Expanded by the conjugates of z - x, the
// denominator lies in the base field, where an inverse is cheap.
func (r *run[T]) ratios(a []T, b, z T, rows stripes) driver.Buffer {
	x := r.x
	times := func(p []T, a, b T) []T { // by a·X + b, highest coefficient first
		out := make([]T, len(p)+1)
		for i, c := range p {
			out[i], out[i+1] = x.Add(out[i], x.Mul(c, a)), x.Mul(c, b)
		}
		return out
	}
	conjugates, minus := []T{x.One()}, x.Neg(x.One())
	for k := 1; k < x.D; k++ {
		conjugates = times(conjugates, minus, x.Frobenius(z, k))
	}
	polynomials := times(conjugates, minus, z)
	for _, a := range a {
		polynomials = append(polynomials, times(conjugates, a, b)...)
	}
	out := r.alloc(rows.rows() * x.D)
	r.fri.ratios(ratiosArgs{
		items: rows.length, stripes: rows.count, to: out, polynomials: r.extConstants(polynomials...), twiddles: r.twiddles,
		first: rows.first, stride: rows.stride,
	})
	return out
}

// reciprocals returns 1/(z - x) at committed rows [from, to).
func (r *run[T]) reciprocals(z T, from, to int) driver.Buffer {
	return r.ratios([]T{r.x.Zero()}, r.x.One(), z, oneStripe(from, to))
}

// barycentricScale is the factor of x/(z - x) in field.Ext.BarycentricWeights, for the coset of 2^log points that contains a committed row.
func (r *run[T]) barycentricScale(z T, log, row int) T {
	x, f := r.x, r.x.Base
	var point [1]field.Elem
	f.CosetReversed(point[:], f.Generator(), r.job.LogMax(), row)
	s := f.Exp2(point[0], log)
	return x.MulBase(x.SubBase(x.Exp2(z, log), s), f.Inv(f.Mul(f.FromUint(1<<log), s)))
}

// openingWeights returns the weights of the rows that shards open of a matrix.
func (r *run[T]) openingWeights(m *system.Mat, z T, rows stripes) driver.Buffer {
	set, sampled := r.matrixSamples(m)
	scales := make([]T, rows.count)
	for i := range scales {
		row := rows.first + i*rows.stride
		if sampled {
			factor := sampling.Weight(r.x, set, set.LagrangeBasis(r.x.Base, rows.shard(i)), z)
			scales[i] = r.x.Mul(r.barycentricScale(z, set.LogLength(), row), factor)
		} else {
			scales[i] = r.barycentricScale(z, m.LogHeight, row)
		}
	}
	return r.ratios(scales, r.x.Zero(), z, rows)
}

// open downloads what the rows of each shard of a range contribute to the openings.
func (r *run[T]) open(out results[T], s *shard.StepOf[T], shards shardRange) {
	j := r.job
	weights := map[[2]int]driver.Buffer{} // by height and point
	for _, round := range j.Rounds {
		for mat, m := range round.Mats {
			rows := r.stripesOf(shards, j.LDELog(&m), func(at int) (int, int) { return j.OpenedRows(s.Spread, &m, at) })
			if rows.count == 0 {
				continue
			}
			points := make([][][]T, rows.count) // by stripe
			for k, z := range shard.OpeningPoints(j, &m, r.seen.Zeta) {
				key := [2]int{m.LogHeight, k}
				if weights[key] == 0 {
					weights[key] = r.openingWeights(&m, z, rows)
					defer r.Free(weights[key])
				}
				sums := r.weigh(r.commitment(round.Kind).mats[mat], rows, weights[key])
				for i := range points {
					points[i] = append(points[i], portion(sums, i, rows.count))
				}
			}
			for i := range points {
				result := out[rows.shard(i)]
				result.Sums = append(result.Sums, shard.OpenSumOf[T]{Round: round.Kind, Mat: mat, Points: points[i]})
			}
		}
	}
}

// weigh downloads the weighted sum of the rows of each stripe. Its kernels have loops of at most about the root of the number of rows.
func (r *run[T]) weigh(v view, rows stripes, weights driver.Buffer) []T {
	count := max(1<<(floorLog(rows.rows())/2)/rows.count, 1) // parts of a stripe
	parts := r.alloc(rows.count * count * v.width * r.x.D)
	defer r.Free(parts)
	r.fri.weigh(weighArgs{
		stripes: rows.count, parts: parts, m: v.rows(rows.first, v.height), height: rows.length, stride: rows.stride,
		count: count, width: v.width, weights: weights,
	})
	sums, cells := r.extResult(rows.count * v.width)
	r.fri.total(totalArgs{stripes: rows.count, to: cells, parts: parts, count: count})
	return sums
}
