package ntt

import (
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/memory"
)

// ExtendTo is Extend into the |K| rows of dst, from the |H| rows of values. Both may begin at the same place.
func ExtendTo(f *field.Field, each For, dst, values []field.Elem, width, log, logBlowup int, in Order, from, shift field.Elem) {
	memory.ReadyOn(each, field.Words(dst))
	ExtendCosets(f, each, Cosets(dst, width, log, logBlowup), values, width, log, in, from, shift)
}

// ExtendCosets is ExtendTo for a part of the rows: cosets[k] receives rows [k·|H|, (k+1)·|H|), unless it is nil.
// Their number is the blow-up.
func ExtendCosets(f *field.Field, each For, cosets [][]field.Elem, values []field.Elem, width, log int, in Order, from, shift field.Elem) {
	wanted, given := missingCosets(f, cosets, values, log, in, from, shift)
	memory.ReadyOn(each, field.Words(given))
	each((len(given)+tileElems-1)/tileElems, func(a, b int) {
		copy(given[a*tileElems:min(b*tileElems, len(given))], values[a*tileElems:])
	})
	if wanted == nil {
		return
	}
	out := make([]coset, len(wanted))
	for i, k := range wanted {
		memory.ReadyOn(each, field.Words(cosets[k]))
		out[i] = coset{cosets[k], subcoset(f, shift, f.Root(log+Log(len(cosets))), Log(len(cosets)), k)}
	}
	t := newTransform(f, each, width, log)
	t.evaluate(out, t.interpolation(out[len(out)-1].rows, values, in, from))
}

// ExtendInBlocks is ExtendCosets, which divides every tall matrix into blocks.
func ExtendInBlocks(f *field.Field, each For, cosets [][]field.Elem, values []field.Elem, width, log int, in Order, from, shift field.Elem) {
	ExtendCosets(f, each, cosets, values, width, log, in, from, shift)
}

// Interpolate sets dst to the coefficients, lowest first, of the polynomials whose values on from·H, |H| = 2^log,
// are the columns of values, with rows in the given order. Both have 2^log rows of the given width, and may be the same.
func Interpolate(f *field.Field, each For, dst, values []field.Elem, width, log int, in Order, from field.Elem) {
	t := newTransform(f, each, width, log)
	t.strips(t.interpolation(dst, values, in, from), func(w *worker, at int) { w.store(t.strip(dst, at)) })
}

// Evaluate sets dst, 2^log rows of the given width, to the values on shift·H, |H| = 2^log, in bit-reversed order,
// of the polynomials whose 2^logCoeffs coefficients, lowest first, are the columns of coeffs. dst may begin where
// coeffs does. Polynomials longer than the coset are first reduced modulo X^|H| - shift^|H|, which agrees with them there.
func Evaluate(f *field.Field, each For, dst, coeffs []field.Elem, width, logCoeffs int, shift field.Elem, log int) {
	memory.ReadyOn(each, field.Words(dst))
	if logCoeffs > log {
		fold(f, each, dst, coeffs, width<<log, f.Exp2(shift, log))
		coeffs, logCoeffs = dst, log
	}
	logBlowup := log - logCoeffs
	out := make([]coset, 1<<logBlowup)
	for k, rows := range Cosets(dst, width, logCoeffs, logBlowup) {
		out[k] = coset{rows, subcoset(f, shift, f.Root(log), logBlowup, k)}
	}
	t := newTransform(f, each, width, logCoeffs)
	t.evaluate(out, t.coefficients(coeffs))
}

// subcoset divides the points shift·root^i, in bit-reversed order, into 2^logParts runs, which are
// cosets too. It returns the shift of run k.
func subcoset(f *field.Field, shift, root field.Elem, logParts, k int) field.Elem {
	return f.Mul(shift, f.Exp(root, uint64(field.ReverseBits(k, logParts))))
}
