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
// values.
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

// evaluationSource returns a source that evaluates the polynomials of the values on each coset, into the given buffers. That
// saves each coset an inverse NTT, but overwrites the system's values. The cosets must be as tall as the values.
func (w cosetWalk) evaluationSource(dev device.Device, buffers []matrix.Matrix) cosetSource {
	var wide, narrow []tablePolynomials
	for m, t := range w.tables {
		p := tablePolynomials{keyTable: t, rows: buffers[m], columns: matrix.Matrix{Width: t.width, Values: w.sys.Circuit.Tables[t.index].Prep}}
		// Occupies reports whether the table is wide enough for ntt.Evaluate to keep the threads busy.
		p.interpolated = ntt.Occupies(t.width, w.logRows(t), dev.Workers())
		if p.interpolated {
			dev.Interpolate(w.sys.Ext.Base, p.columns, ntt.Natural)
		}
		if device.SideBySide(t.width, dev.Workers()) {
			narrow = append(narrow, p)
		} else {
			wide = append(wide, p)
		}
	}
	return func(coset int) []matrix.Matrix {
		for _, p := range wide {
			w.evaluate(dev, p, coset)
		}
		dev.For(len(narrow), func(from, to int) { // One narrow table would leave workers idle.
			for _, p := range narrow[from:to] {
				w.evaluate(dev, p, coset)
			}
		})
		return buffers
	}
}

// tablePolynomials are the preprocessed columns of one table.
type tablePolynomials struct {
	keyTable
	// columns holds the coefficients if interpolated is set, and otherwise the values. A narrow table keeps its values,
	// because only Device.Extend can divide the work on few columns among many threads.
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
