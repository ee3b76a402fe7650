package gpu

import (
	"slices"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpu/internal/source"
)

// sectorBits is the base-2 logarithm of the words in a sector, the smallest unit in which a GPU reads memory.
const sectorBits = 3

// pass is the layers [gap, gap+layers) of an NTT, which one launch computes. Its tiles consist of runs of
// 2^side neighbouring rows.
type pass struct{ gap, layers, side int }

// passes divides the layers of an NTT of 2^log rows. The first pass takes as many layers as a tile has.
// The tiles of later passes have runs of at least 2^sideMin rows.
func passes(log, sideMin int) []pass {
	list := []pass{{layers: min(log, source.TileBits)}}
	for gap := source.TileBits; gap < log; {
		layers := min(log-gap, source.TileBits-sideMin)
		list = append(list, pass{gap, layers, source.TileBits - layers})
		gap += layers
	}
	return list
}

// powers fills a buffer with start·base^i for each i below n. If reversedBits is not 0, that many
// bits of i are reversed first.
func (r *run) powers(b driver.Buffer, n int, start, base field.Elem, reversedBits int) {
	r.launch(source.NTT.For(r.x), "powers", n, 1, b, start, base, reversedBits)
}

// fillTwiddles computes the twiddles and their inverses for 2^log committed rows.
func (r *run) fillTwiddles(log int) {
	f := r.x.Base
	r.powers(r.twiddles, 1<<log, f.One(), f.Root(log), log)
	r.powers(r.inverses, 1<<log, f.One(), f.RootInv(log), log)
}

// extend computes a low-degree extension in place. It reads values from the first 2^log rows of v, and
// writes the values on a coset of v's height. The first point of that coset is shift times the first point
// of the given values. Rows are in committed order.
func (r *run) extend(v view, log int, shift field.Elem) {
	r.transform(v, passes(log, sectorBits), 0, true, shift)
}

// beginTransform runs the first pass of a transform of values for the tiles that end in the rows (from, to] of v. It returns
// the number of rows in these tiles.
func (r *run) beginTransform(v view, list []pass, from, to int) int {
	if len(list) == 1 { // the only pass is a part of the kernel extend
		return 0
	}
	tile := 1 << list[0].layers
	from, to = from/tile*tile, to/tile*tile
	r.launchPass("interpolate", v.rows(from, to), list[0], r.inverses, from)
	return to - from
}

// evaluateCoefficients replaces coefficients in natural order by the values on the coset of v's height that
// begins at shift, in committed order.
func (r *run) evaluateCoefficients(v view, shift field.Elem) {
	r.transform(v, passes(ntt.Log(v.height), sectorBits), 0, false, shift)
}

// interpolate replaces values on a subgroup, in committed order, by the coefficients times v's height.
func (r *run) interpolate(v view) {
	for _, p := range passes(ntt.Log(v.height), sectorBits) {
		r.launchPass("interpolate", v, p, r.inverses, 0)
	}
}

// launchPass launches a kernel of the NTT for every tile of v.
func (r *run) launchPass(kernel string, v view, p pass, more ...any) {
	tiles := v.height >> (p.side + p.layers)
	r.launch(source.NTT.For(r.x), kernel, tiles*source.Group, v.width, append([]any{v, p.gap, p.layers, p.side}, more...)...)
}

// transform evaluates polynomials on all rows of v, which must be column-major. The first rows, as many as
// the passes cover, give the polynomials by their values or by their coefficients. The last pass of the interpolation
// and the first pass of the evaluation are one launch. beginTransform has covered the first begun rows.
func (r *run) transform(v view, list []pass, begun int, values bool, shift field.Elem) {
	lower, top := list[:len(list)-1], list[len(list)-1]
	f, n := r.x.Base, 1<<(top.gap+top.layers)
	scale := f.One()
	if values {
		scale = f.Inv(f.FromUint(uint64(n)))
		for _, p := range lower {
			r.launchPass("interpolate", v.rows(begun, n), p, r.inverses, begun)
			begun = 0
		}
	}
	factors := r.alloc(n)
	defer r.free(factors)
	r.powers(factors, n, scale, shift, 0)
	r.launchPass("extend", v.rows(0, n), top, values, r.inverses, factors, r.twiddles, v.height/n)
	for _, p := range slices.Backward(lower) {
		r.launchPass("evaluate", v, p, r.twiddles)
	}
}
