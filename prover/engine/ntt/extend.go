//width:31

package ntt

import (
	"rpp-node/prover/field"
	"rpp-node/prover/platform/memory"
)

// ExtendTo is Extend into the |K| rows of dst, from the |H| rows of values. Both may begin
// at the same place.
func ExtendTo(f *field.Field, each For, dst, values []field.Elem, width, log, logBlowup int, in Order, from, shift field.Elem) {
	if inTiles(width, log, 1<<logBlowup, in) || in == Reversed && givenCoset(f, log, logBlowup, from, shift) >= 0 {
		memory.ReadyOn(each, field.Words(dst))
		ExtendCosets(f, each, Cosets(dst, width, log, logBlowup), values, width, log, in, from, shift)
		return
	}
	inverse, forward := extensionTrees(f, log, logBlowup, from, shift)
	last := lastNodes(f, log, inverse)
	panels(f, each, width, log, buffers(logBlowup), func(w *worker, at int) {
		w.pack()
		w.interpolate(view{values, at, width}, in, inverse, last, view{})
		w.cosets(view{dst, at, width}, forward, logBlowup)
	})
}

// extensionTrees returns the factor trees of an extension. The forward tree is larger by the blow-up,
// so all values of from share it, and only the inverse tree depends on from. Without a blow-up, the
// polynomial f(from·X) is transformed instead of f, so that all cosets share the inverse tree.
func extensionTrees(f *field.Field, log, logBlowup int, from, shift field.Elem) (inverse, forward []twiddle) {
	if logBlowup == 0 {
		from, shift = f.One(), f.Mul(shift, f.Inv(from))
	}
	return treeOf(treeKey{f, log, from, true}), treeOf(treeKey{f, log + logBlowup, shift, false})
}

// ExtendCosets is ExtendTo for a part of the rows: cosets[k] receives rows [k·|H|, (k+1)·|H|),
// unless it is nil. Their number is the blow-up.
func ExtendCosets(f *field.Field, each For, cosets [][]field.Elem, values []field.Elem, width, log int, in Order, from, shift field.Elem) {
	wanted, given := missingCosets(f, cosets, values, log, in, from, shift)
	if inTiles(width, log, len(wanted), in) {
		extendInTiles(f, each, cosets, values, width, log, min(2, len(wanted)), in, from, shift)
		return
	}
	memory.Ready(field.Words(given))
	if copy(given, values[:width<<log]); wanted == nil {
		return
	}
	inverse, forward := extensionTrees(f, log, Log(len(cosets)), from, shift)
	last := lastNodes(f, log, inverse)
	panels(f, each, width, log, min(2, len(wanted)), func(w *worker, at int) {
		w.pack()
		w.interpolate(view{values, at, width}, in, inverse, last, view{})
		for i, k := range wanted {
			by := w.values
			if i == len(wanted)-1 {
				by = w.coeffs
			}
			memory.Ready(field.Words(cosets[k]))
			w.evaluate(view{cosets[k], at, width}, forward, len(cosets)+k, by)
		}
	})
}

// Interpolate sets dst to the coefficients, lowest first, of the polynomials whose values
// on from·H, |H| = 2^log, the columns of values are, rows in the given order. Both have
// 2^log rows of the given width, and may be the same.
func Interpolate(f *field.Field, each For, dst, values []field.Elem, width, log int, in Order, from field.Elem) {
	inverse := treeOf(treeKey{f, log, from, true})
	last := lastNodes(f, log, inverse)
	panels(f, each, width, log, 1, func(w *worker, at int) {
		w.pack()
		w.interpolate(view{values, at, width}, in, inverse, last, view{dst, at, width})
	})
}

// Evaluate sets dst, 2^log rows of the given width, to the values on shift·H, |H| = 2^log,
// in bit-reversed order, of the polynomials whose 2^logCoeffs coefficients, lowest first,
// are the columns of coeffs. dst may begin where coeffs does. Polynomials longer than the
// coset are first reduced modulo X^|H| - shift^|H|, which agrees with them there.
func Evaluate(f *field.Field, each For, dst, coeffs []field.Elem, width, logCoeffs int, shift field.Elem, log int) {
	if logCoeffs > log {
		fold(f, each, dst, coeffs, width<<log, f.Exp2(shift, log))
		coeffs, logCoeffs = dst, log
	}
	logBlowup := log - logCoeffs
	forward := treeOf(treeKey{f, log, shift, false})
	panels(f, each, width, logCoeffs, buffers(logBlowup), func(w *worker, at int) {
		w.pack()
		w.load(view{coeffs, at, width})
		w.cosets(view{dst, at, width}, forward, logBlowup)
	})
}
