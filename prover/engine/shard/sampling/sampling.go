package sampling

import (
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/system"
)

// Set chooses the rows that each shard uses for a polynomial f, so that all shards have equal work.
//
// f has degree below 2^LogValues, and is committed on 2^LogRows rows. That is more rows than are needed to determine it.
// Taking just the first 2^LogValues rows would leave the later shards idle, so each of the S = 2^LogShards shards takes
// its own first K = 2^LogValues/S rows, called its sample. For example, Set{2, 3, 1} has S = K = 2:
//
//	shard j  its rows  its sample  the sample's points  h_j (Shift)
//	0        0 to 3    0, 1        g, -g                g
//	1        4 to 7    4, 5        g·ω, -g·ω            g·ω
//
// Here g is the field's generator, and ω has order 8. To compute f(z), shard j interpolates its sample by a polynomial
// r_j, and contributes the term L_j(z^K)·r_j(z). The terms add up to f(z) (see the package comment).
type Set struct{ LogValues, LogRows, LogShards int }

// OfMatrix returns the samples from which a committed matrix is opened, and whether it has any.
func OfMatrix(s *system.System, m *system.Mat, logShards int) (Set, bool) {
	set := Set{m.LogHeight, m.LogHeight + s.FRI.LogBlowup, logShards}
	return set, set.isValid()
}

// OfQuotient returns the samples on which the quotient of a table is evaluated, and whether it has any. A sample must
// not be longer than one of the quotient's chunks, which have the table's height.
func OfQuotient(s *system.System, table, logHeight, logShards int) (Set, bool) {
	logChunks := s.Layout.Tables[table].LogChunks
	set := Set{logHeight + logChunks, logHeight + s.LogCosets(), logShards}
	return set, set.isValid() && logChunks <= logShards
}

// isValid reports whether a sample has at least one row, and fewer rows than a shard.
func (s Set) isValid() bool { return s.LogValues >= s.LogShards && s.LogValues < s.LogRows }

// LogLength is the log of K, the number of rows in one sample.
func (s Set) LogLength() int { return s.LogValues - s.LogShards }

// Rows returns the committed rows of a shard's sample.
func (s Set) Rows(shard int) (from, to int) {
	from = shard << (s.LogRows - s.LogShards)
	return from, from + 1<<s.LogLength()
}

// Shift returns h_j, the first point of a shard's sample. The committed rows are in bit-reversed order, so that point is
// g·ω^rev(j), for the field's generator g and the root of unity ω of order 2^LogRows.
func (s Set) Shift(f *field.Field, shard int) field.Elem {
	return f.Mul(f.Generator(), f.Exp(f.Root(s.LogRows), uint64(field.ReverseBits(shard, s.LogShards))))
}

// LagrangeBasis returns the coefficients of a shard's L_j, the lowest first. L_j is the polynomial of degree S-1 that is
// 1 at h_j^K, and 0 at h_i^K for every other shard i.
func (s Set) LagrangeBasis(f *field.Field, shard int) []field.Elem {
	// L_j(Y) is the product of (Y - c)/(own - c) over the points c = h_i^K of the other shards, where own = h_j^K.
	node := func(shard int) field.Elem { return f.Exp2(s.Shift(f, shard), s.LogLength()) }
	basis, own := []field.Elem{f.One()}, node(shard)
	for other := range 1 << s.LogShards {
		if other == shard {
			continue
		}
		c := node(other)
		scale := f.Inv(f.Sub(own, c))
		basis = append(basis, 0)
		for k := len(basis) - 1; k >= 0; k-- { // multiplies by (Y - c)·scale
			basis[k] = f.Neg(f.Mul(basis[k], c))
			if k > 0 {
				basis[k] = f.Add(basis[k], basis[k-1])
			}
			basis[k] = f.Mul(basis[k], scale)
		}
	}
	return basis
}

// Weight returns L_j(z^K), the factor of a shard's r_j(z) in f(z), from the shard's LagrangeBasis.
func Weight[T field.Element](x field.Arithmetic[T], s Set, basis []field.Elem, z T) T {
	weight, y := x.Zero(), x.Exp2(z, s.LogLength())
	for _, coefficient := range slices.Backward(basis) {
		weight = x.Add(x.Mul(weight, y), x.FromBase(coefficient))
	}
	return weight
}
