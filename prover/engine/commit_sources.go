package engine

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/matrix"
)

// Committing to the preprocessed columns means hashing their low-degree extension (LDE), which is several times larger
// than the columns. To save memory, a cosetWalk hashes the LDE one coset (a range of rows) at a time, from the last
// coset to the first. It gets each coset's rows from a cosetSource, and this file has the two implementations:
//
//	Source            Computes a coset from             Used to
//	extensionSource   the previous coset                build a key, or compute only its commitment (commitValues)
//	evaluationSource  the columns or their polynomials  export the commitment (ExportCommitment)

// extensionSource returns a source that needs no copy of the values beside its buffers. Any one coset determines the
// columns' polynomials, so the source may overwrite the values, and compute each coset from the previous one.
//
// Each table's buffer begins with its values, including the zero rows of a hiding circuit. It has a place for each of
// the first cosets, which the caller wants to keep. The other cosets are only hashed. They borrow the place of coset 0,
// which the walk visits last. For example, with four cosets and a buffer for two:
//
//	step     place 0   place 1
//	start    values    -
//	coset 3  coset 3   -
//	coset 2  coset 2   -
//	coset 1  coset 2   coset 1
//	coset 0  coset 0   coset 1
func (w cosetWalk) extensionSource(dev device.Device, buffers []matrix.Matrix) cosetSource {
	f, extensions := w.sys.Ext.Base, make([]device.Extension, len(w.tables))
	// Between calls, extensions holds each table's next input: 2^logHeight rows, in Order, on the coset that begins at
	// From. The output may be taller. With a blowup factor of 8 and a walk of 2 cosets, it has 4 times as many rows, and
	// only its first quarter is the next input.
	for m, t := range w.tables {
		extensions[m] = device.Extension{Values: buffers[m].Rows(0, 1<<t.logHeight), Order: ntt.Natural, From: f.One()}
	}
	return func(coset int) (ldes []matrix.Matrix) {
		for m, t := range w.tables {
			height := 1 << w.logRows(t)
			place := coset * height
			if place >= buffers[m].Height() {
				place = 0
			}
			extensions[m].Rows = buffers[m].Rows(place, place+height)
			extensions[m].Shift = w.shift(t, coset)
			ldes = append(ldes, extensions[m].Rows)
		}
		dev.Extend(f, extensions)
		for m, t := range w.tables {
			// This coset is the input of the next call.
			extensions[m] = device.Extension{Values: ldes[m].Rows(0, 1<<t.logHeight), Order: ntt.Reversed, From: extensions[m].Shift}
		}
		return ldes
	}
}

// evaluationSource returns a source that evaluates the columns' polynomials on each coset, into the given buffers. The
// cosets must be as tall as the values.
//
// Interpolating a table once, in place, saves an inverse NTT for each coset, but overwrites the system's values. The
// coefficients then go to ntt.Evaluate, which divides its work among threads by columns. A tall table with too few
// columns for that (see ntt.Occupies) keeps its values for Device.Extend, which can also divide the work by rows.
func (w cosetWalk) evaluationSource(dev device.Device, buffers []matrix.Matrix) cosetSource {
	var oneByOne, sideBySide []tablePolynomials
	for m, t := range w.tables {
		p := tablePolynomials{keyTable: t, rows: buffers[m], columns: matrix.Matrix{Width: t.width, Values: w.sys.Circuit.Tables[t.index].Prep}}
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
	// columns holds the coefficients if interpolated is set, and otherwise the values.
	columns      matrix.Matrix
	interpolated bool
	rows         matrix.Matrix // of the latest coset
}

// evaluate fills p.rows with the table's LDE on a coset.
//
// A hiding circuit commits to its n values with a zero after each value: a, b becomes a, 0, b, 0. On that domain of 2n
// points, (1 + X^n)/2 is 1, 0, 1, 0. If g interpolates the values alone, the committed polynomial is therefore
// g(X)·(1 + X^n)/2. The second factor is constant on a coset of n points, so one scaling replaces an NTT of the zeros.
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
