package ntt

import "rpp-node/prover/field"

// Extend replaces columns' values on from·H by the values of the same polynomials on
// shift·K, |H| = 2^log, |K| = 2^(log+logBlowup). values is a matrix of |K| rows of the
// given width; the first |H| hold the input, in the given order, and what the rest holds
// does not matter. The output is in bit-reversed order.
func Extend(f *field.Field, each For, values []field.Elem, width, log, logBlowup int, in Order, from, shift field.Elem) {
	ExtendTo(f, each, values, values, width, log, logBlowup, in, from, shift)
}

// Cosets divides the rows of an extension into its cosets, each of 2^log rows of the given width.
func Cosets(rows []field.Elem, width, log, logBlowup int) [][]field.Elem {
	cosets := make([][]field.Elem, 1<<logBlowup)
	for k := range cosets {
		cosets[k] = rows[k*width<<log:][:width<<log]
	}
	return cosets
}

// givenCoset is the coset of an extension whose points are from·H, in the same order; -1 if there is none.
func givenCoset(f *field.Field, log, logBlowup int, from, shift field.Elem) int {
	root := f.Root(log + logBlowup)
	for k := range 1 << logBlowup {
		if shift == from {
			return field.ReverseBits(k, logBlowup)
		}
		shift = f.Mul(shift, root)
	}
	return -1
}

// missingCosets returns the cosets of an extension that must be computed, and the one that must
// receive a copy of the values, if there is one.
func missingCosets(f *field.Field, cosets [][]field.Elem, values []field.Elem, log int, in Order, from, shift field.Elem) (wanted []int, given []field.Elem) {
	same := givenCoset(f, log, Log(len(cosets)), from, shift)
	for k, rows := range cosets {
		switch {
		case len(rows) == 0:
		case k != same || in != Reversed:
			wanted = append(wanted, k)
		case &rows[0] != &values[0]:
			given = rows
		}
	}
	return wanted, given
}
