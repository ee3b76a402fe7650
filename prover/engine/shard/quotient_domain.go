package shard

import (
	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// quotientDomain is the coset on which the constraints of a table of N rows are evaluated. Row r is the point
// g·w^rev(r), where g is the field's generator, rev reverses the bits, w has order B·N, and B is the blow-up. Each run
// of N rows is a coset of the trace domain, on which the vanishing polynomial Z = X^N - 1 is constant.
// If the quotient has more chunks than the blow-up, B is the number of chunks, and the committed rows are
// the first rows of the domain.
//
// The next trace row is at the point times w^B. For N = 4 and B = 2:
//
//	row r      0 1 2 3 | 4 5 6 7
//	rev(r)     0 4 2 6 | 1 5 3 7
//	next(r)    2 3 1 0 | 6 7 5 4
type quotientDomain struct {
	f        *field.Field
	log      int // of the number of rows, B·N
	logTrace int
	last     field.Elem   // the last point of the trace domain
	roots    []field.Elem // roots[k] is w^(2^k)
}

func (j *Job) quotientDomain(table int) *quotientDomain {
	return newQuotientDomain(j.Sys.Ext.Base, j.LogHeights[table], j.Sys.LogExtension(table))
}

func newQuotientDomain(f *field.Field, logTrace, logCosets int) *quotientDomain {
	d := &quotientDomain{f: f, log: logTrace + logCosets, logTrace: logTrace, last: f.RootInv(logTrace)}
	for k := range d.log {
		d.roots = append(d.roots, f.Root(d.log-k))
	}
	return d
}

// next is the committed row that holds the trace row after the one in committed row r.
func (d *quotientDomain) next(r int) int {
	step := 1 << (d.log - d.logTrace)
	return field.ReverseBits((field.ReverseBits(r, d.log)+step)&(1<<d.log-1), d.log)
}

// point is the point of row r.
func (d *quotientDomain) point(r int) field.Elem {
	x := d.f.Generator()
	for k := range d.log { // bit k of r is bit log-1-k of the exponent
		if r>>k&1 == 1 {
			x = d.f.Mul(x, d.roots[d.log-1-k])
		}
	}
	return x
}

// vanishing is the value of the vanishing polynomial on rows [chunk·N, (chunk+1)·N).
func (d *quotientDomain) vanishing(chunk int) field.Elem {
	return d.f.Sub(d.f.Exp2(d.point(chunk<<d.logTrace), d.logTrace), d.f.One())
}

func (d *quotientDomain) vanishingInv(chunk int) field.Elem { return d.f.Inv(d.vanishing(chunk)) }

// selector sets out to a selector's values on the rows from, from+1, …. len(out) must be a power of two that divides
// from, and at most N. The selectors are Z(x)/(x - 1) for the first row, Z(x)/(x - last) for the last row, and x - last
// for transitions.
func (d *quotientDomain) selector(out []field.Elem, o air.Op, from int) {
	f := d.f
	// Compute the points x by doubling the filled range: setting bit k of a row multiplies its point by
	// w^(2^(log-1-k)).
	out[0] = d.point(from)
	for k := 0; 1<<k < len(out); k++ {
		f.ScaleVec(out[1<<k:2<<k], out[:1<<k], d.roots[d.log-1-k])
	}
	at := f.One()
	if o != air.OpFirst {
		at = d.last
	}
	f.AddScalarVec(out, out, f.Neg(at))
	if o == air.OpTrans {
		return
	}
	f.BatchInv(out) // no x is a point of the trace domain
	f.ScaleVec(out, out, d.vanishing(from>>d.logTrace))
}
