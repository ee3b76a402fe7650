package gpu

import (
	"fmt"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

func (r *run) powers(n int, start, base field.Elem, reversedBits int) driver.Buffer {
	b := r.alloc(n)
	r.launch(source.NTT.For(r.x), "powers", n, 1, b, start, base, reversedBits)
	return b
}

// extend turns values in the first 2^log rows into those on a coset of the view's height, whose first point
// is shift times theirs.
func (r *run) extend(v view, log int, shift field.Elem) {
	f, n, p := r.x.Base, 1<<log, source.NTT.For(r.x)
	factors := r.powers(n, f.Inv(f.FromUint(uint64(n))), shift, 0)
	defer r.free(factors)
	top := max(log-1, 0) / source.Layers * source.Layers // the gap of the one pass that may have fewer layers
	for gap := 0; gap <= top; gap += source.Layers {
		k := min(log-gap, source.Layers)
		r.launch(p, fmt.Sprint("interpolate", k), n>>k, v.width, v, r.inverses, gap, factors)
	}
	evaluate := func(gap, from, to, mask int) {
		k := min(log-gap, source.Layers)
		r.launch(p, fmt.Sprint("evaluate", k), (to-from)>>k, v.width, v, r.twiddles, gap, from>>k, mask)
	}
	evaluate(top, n, v.height, n-1) // before the first coset overwrites the coefficients
	evaluate(top, 0, n, n-1)
	for gap := top - source.Layers; gap >= 0; gap -= source.Layers {
		evaluate(gap, 0, v.height, v.height-1)
	}
}
