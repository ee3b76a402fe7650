package steps

import (
	"slices"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
)

const (
	// tileBits is the base-2 logarithm of the cells that a group has in shared memory, which take 16 KiB.
	tileBits = 13 - field.ElemWords
	// sectorBits is the base-2 logarithm of the cells in a sector of 32 bytes, the smallest unit in which a GPU reads memory.
	sectorBits = 4 - field.ElemWords
)

// twiddleTables have the twiddles of some number of committed rows, and their inverses.
type twiddleTables struct{ twiddles, inverses driver.Buffer }

// transformer computes NTTs over one field.
type transformer struct {
	*Device
	twiddleTables
	f   *field.Field
	ntt nttKernels
}

// transformerOver returns a transformer that has no twiddles yet.
func (d *Device) transformerOver(f *field.Field) *transformer {
	return &transformer{Device: d, f: f, ntt: nttKernels{d.module(nttModule.over(f))}}
}

// pass is the layers [gap, gap+layers) of an NTT, which one launch computes. Its tiles consist of runs of
// 2^side neighbouring rows.
type pass = passArgs

// passes divides the layers of an NTT of 2^log rows. The first pass takes as many layers as a tile has.
// The tiles of later passes have runs of at least 2^sideMin rows.
func passes(log, sideMin int) []pass {
	list := []pass{{layers: min(log, tileBits)}}
	for gap := tileBits; gap < log; {
		layers := min(log-gap, tileBits-sideMin)
		list = append(list, pass{gap, layers, tileBits - layers})
		gap += layers
	}
	return list
}

// powers fills a buffer with start·base^i for each i below n. If reversedBits is not 0, that many
// bits of i are reversed first.
func (t *transformer) powers(b driver.Buffer, n int, start, base field.Elem, reversedBits int) {
	t.ntt.powers(powersArgs{items: n, to: b, start: start, base: base, bits: reversedBits})
}

// fillTwiddles computes the twiddles and their inverses for 2^log committed rows.
func (t *transformer) fillTwiddles(log int) {
	f := t.f
	t.powers(t.twiddles, 1<<log, f.One(), f.Root(log), log)
	t.powers(t.inverses, 1<<log, f.One(), f.RootInv(log), log)
}

// extend computes a low-degree extension in place. It reads values from the first 2^log rows of v, and
// writes the values on a coset of v's height. The first point of that coset is shift times the first point
// of the given values. Rows are in committed order.
func (t *transformer) extend(v view, log int, shift field.Elem) {
	t.transform(v, passes(log, sectorBits), 0, true, shift)
}

// beginTransform runs the first pass of a transform of values for the tiles that end in the rows (from, to] of v. It returns
// the number of rows in these tiles.
func (t *transformer) beginTransform(v view, list []pass, from, to int) int {
	if len(list) == 1 { // the only pass is a part of the kernel extend
		return 0
	}
	tile := 1 << list[0].layers
	from, to = from/tile*tile, to/tile*tile
	t.interpolatePass(v.rows(from, to), list[0], from)
	return to - from
}

// evaluateCoefficients replaces coefficients in natural order by the values on the coset of v's height that
// begins at shift, in committed order.
func (t *transformer) evaluateCoefficients(v view, shift field.Elem) {
	t.transform(v, passes(ntt.Log(v.height), sectorBits), 0, false, shift)
}

// interpolate replaces values on a subgroup, in committed order, by the coefficients times v's height.
func (t *transformer) interpolate(v view) {
	for _, p := range passes(ntt.Log(v.height), sectorBits) {
		t.interpolatePass(v, p, 0)
	}
}

// interpolatePass runs a pass of an interpolation on every tile of v, which begins with that row of its matrix.
func (t *transformer) interpolatePass(v view, p pass, offset int) {
	t.ntt.interpolate(interpolateArgs{m: v, passArgs: p, inverses: t.inverses, offset: offset})
}

// scale multiplies row i of each column by start·base^i. The columns take the bases in turn.
func (t *transformer) scale(v view, start field.Elem, bases ...field.Elem) {
	t.ntt.scale(scaleArgs{m: v, start: start, bases: elementsOf(bases), count: len(bases)})
}

// transform evaluates polynomials on all rows of v, which must be column-major. The first rows, as many as
// the passes cover, give the polynomials by their values or by their coefficients. The last pass of the interpolation
// and the first pass of the evaluation are one launch. beginTransform has covered the first begun rows.
func (t *transformer) transform(v view, list []pass, begun int, values bool, shift field.Elem) {
	lower, top := list[:len(list)-1], list[len(list)-1]
	f, n := t.f, 1<<(top.gap+top.layers)
	scale := f.One()
	if values {
		scale = f.Inv(f.FromUint(uint64(n)))
		for _, p := range lower {
			t.interpolatePass(v.rows(begun, n), p, begun)
			begun = 0
		}
	}
	factors := t.alloc(n)
	defer t.Free(factors)
	t.powers(factors, n, scale, shift, 0)
	t.ntt.extend(extendArgs{
		m: v.rows(0, n), passArgs: top, values: values, inverses: t.inverses, factors: factors, twiddles: t.twiddles, cosets: v.height / n,
	})
	for _, p := range slices.Backward(lower) {
		t.ntt.evaluate(evaluateArgs{m: v, passArgs: p, twiddles: t.twiddles})
	}
}
