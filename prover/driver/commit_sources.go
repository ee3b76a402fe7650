package driver

import (
	"rpp-node/prover/device"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
	"rpp-node/prover/ntt"
)

// This file has the implementations of cosetSource. They compute the low-degree extension (LDE) of the preprocessed
// columns one coset at a time, for a cosetWalk that hashes the rows.

// extensionSource returns a source that computes each coset from the previous coset, and so needs no copy of the
// values beside its buffers. It is used to build a key, and to compute a commitment alone (commitValues).
//
// Each table has a buffer for the first cosets of its LDE. The buffer begins with the values, including the zero rows
// of a hiding circuit. A coset that lies beyond the buffer is computed in the place of coset 0. That place is available
// because the walk visits coset 0 last. For example, with four cosets and a buffer for two:
//
//	step     place 0   place 1
//	start    values    -
//	coset 3  coset 3   -
//	coset 2  coset 2   -
//	coset 1  coset 2   coset 1
//	coset 0  coset 0   coset 1
func (w cosetWalk) extensionSource(dev device.Device, buffers []matrix.Matrix) cosetSource {
	f, steps := w.sys.Ext.Base, make([]device.Extension, len(w.tables))
	// Between calls, steps holds each table's next input: 2^logHeight rows, in Order, on the coset that begins at From.
	// The output, a coset of 2^logRows rows, is taller than that if the walk has fewer cosets than the blowup factor.
	for m, t := range w.tables {
		steps[m] = device.Extension{Values: buffers[m].Rows(0, 1<<t.logHeight), Order: ntt.Natural, From: f.One()}
	}
	return func(coset int) (ldes []matrix.Matrix) {
		for m, t := range w.tables {
			height := 1 << w.logRows(t)
			place := coset * height
			if place >= buffers[m].Height() {
				place = 0
			}
			steps[m].Rows = buffers[m].Rows(place, place+height)
			steps[m].Shift = w.shift(t, coset)
			ldes = append(ldes, steps[m].Rows)
		}
		dev.Extend(f, steps)
		for m, t := range w.tables {
			// This coset is the input of the next call.
			steps[m] = device.Extension{Values: ldes[m].Rows(0, 1<<t.logHeight), Order: ntt.Reversed, From: steps[m].Shift}
		}
		return ldes
	}
}

// evaluationSource returns a source that evaluates the polynomials of the values on each coset, into the given
// buffers. ExportCommitment uses it. A table that passes ntt.Occupies is interpolated once, which saves an inverse NTT
// per coset but overwrites the system's values. The cosets must be as tall as the values.
func (w cosetWalk) evaluationSource(dev device.Device, buffers []matrix.Matrix) cosetSource {
	var oneByOne, sideBySide []tablePolynomials
	for m, t := range w.tables {
		p := tablePolynomials{keyTable: t, rows: buffers[m], columns: matrix.Matrix{Width: t.width, Values: w.sys.Circuit.Tables[t.index].Prep}}
		// Occupies reports whether the table suits ntt.Evaluate, which divides its work among threads by columns.
		p.interpolated = ntt.Occupies(t.width, w.logRows(t), dev.Workers())
		if p.interpolated {
			dev.Interpolate(w.sys.Ext.Base, p.columns, ntt.Natural)
		}
		// Tables with too few columns for all threads are evaluated at the same time as each other.
		if device.SideBySide(t.width, dev.Workers()) {
			sideBySide = append(sideBySide, p)
		} else {
			oneByOne = append(oneByOne, p)
		}
	}
	return func(coset int) []matrix.Matrix {
		for _, p := range oneByOne {
			w.evaluate(dev, p, coset)
		}
		dev.For(len(sideBySide), func(from, to int) {
			for _, p := range sideBySide[from:to] {
				w.evaluate(dev, p, coset)
			}
		})
		return buffers
	}
}

// tablePolynomials are the preprocessed columns of one table.
type tablePolynomials struct {
	keyTable
	// columns holds the coefficients if interpolated is set, and otherwise the values. A table that fails ntt.Occupies
	// keeps its values for Device.Extend, which can also divide the work by blocks of rows.
	columns      matrix.Matrix
	interpolated bool
	rows         matrix.Matrix // of the latest coset
}

// evaluate fills p.rows with the table's LDE on a coset.
//
// A hiding circuit commits to its n values with a zero after each value. If g interpolates the values alone, the committed
// polynomial is g(X)·(1 + X^n)/2. The second factor is constant on a coset of n points, so the zeros need no NTT.
func (w cosetWalk) evaluate(dev device.Device, p tablePolynomials, coset int) {
	const taskElements = 1 << 14
	f, log, shift := w.sys.Ext.Base, w.logRows(p.keyTable), w.shift(p.keyTable, coset)
	if p.interpolated {
		// There are as many coefficients as points, so log gives both sizes.
		ntt.Evaluate(f, dev.For, p.rows.Values, p.columns.Values, p.width, log, shift, log)
	} else {
		dev.Extend(f, []device.Extension{{Rows: p.rows, Values: p.columns, Order: ntt.Natural, From: f.One(), Shift: shift}})
	}
	if !w.sys.Hides() {
		return
	}
	factor := f.Mul(f.Add(f.One(), f.Exp2(shift, log)), f.Inv(f.Add(f.One(), f.One()))) // (1 + shift^n)/2
	parallel.Blocks(dev.For, len(p.rows.Values), taskElements, func(from, to int) {
		f.ScaleVec(p.rows.Values[from:to], p.rows.Values[from:to], factor)
	})
}
