package steps

import (
	"fmt"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// checkBase tests the kernels that the standard exam does not need.
func (d *Device) checkBase(f *field.Field) error {
	if err := d.checkPermutations(f, 3, 2, 3); err != nil {
		return err
	}
	return d.checkTallNTT(f)
}

// checkTallNTT tests a transform whose long runs give it the three passes that otherwise need millions of rows.
func (d *Device) checkTallNTT(f *field.Field) error {
	return d.checkNTT(f, nttCase{log: tileBits + 2, logBlowup: 1, sideMin: tileBits - 1, values: true})
}

// sampleMatrix returns a matrix of fixed pseudorandom elements.
func sampleMatrix(f *field.Field, height, width int) matrix.Matrix {
	var words sequence
	m := matrix.New(height, width)
	for i := range m.Values {
		m.Values[i] = words.element(f)
	}
	return m
}

// compare downloads a matrix that newColumns has allocated, and compares it with the CPU's result. It ends
// a test that runs outside a job, so it also returns and clears the device's error.
func (d *Device) compare(what string, v view, want func(row, column int) field.Elem) (err error) {
	got := d.download(v.buffer, 0, v.height*v.width)
	d.wait()
	if err, d.Err = d.Err, nil; err != nil {
		return err
	}
	for i, value := range got {
		if row, column := i%v.height, i/v.height; value != want(row, column) {
			return fmt.Errorf("%w: row %d, column %d of %s differs from the result on the CPU", shard.ErrWrong, row, column, what)
		}
	}
	return nil
}

// nttCase is a transform of 2^log rows, whose passes have runs of at least 2^sideMin rows.
type nttCase struct {
	log, logBlowup, sideMin int
	values                  bool // if false, the input is coefficients and logBlowup is 0
}

// checkNTT tests a transform of some columns in the middle of a larger matrix, whose other cells must not change.
func (d *Device) checkNTT(f *field.Field, c nttCase) error {
	const top, left, width = 3, 1, 2
	log := c.log + c.logBlowup
	height, shift := 1<<log, f.Generator()
	whole := sampleMatrix(f, top+height+1, left+width+1)

	r, v := d.transformerOver(f), d.newColumns(whole.Height(), whole.Width)
	r.twiddles, r.inverses = d.alloc(height), d.alloc(height)
	defer d.Free(v.buffer, r.twiddles, r.inverses)
	r.fillTwiddles(log)
	d.uploadMatrix(whole, ntt.Reversed, v)
	if inner := v.rows(top, top+height).columns(left, left+width); c.values {
		list := passes(c.log, c.sideMin)
		r.transform(inner, list, r.beginTransform(inner, list, 0, 1<<c.log/2), true, shift)
	} else {
		r.evaluateCoefficients(inner, shift)
	}

	coefficients, values := make([]field.Elem, 1<<c.log), make([]field.Elem, height)
	for column := left; column < left+width; column++ {
		for i := range coefficients {
			coefficients[i] = whole.Row(top + i)[column]
		}
		if c.values {
			ntt.Inverse(f, coefficients)
		}
		ntt.NewCoset(f, shift, log).Evaluate(values, coefficients)
		for i, value := range values {
			whole.Row(top + i)[column] = value
		}
	}
	return d.compare(fmt.Sprintf("an NTT of 2^%d rows", c.log), v, func(row, column int) field.Elem { return whole.Row(row)[column] })
}
