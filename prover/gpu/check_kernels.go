package gpu

import (
	"fmt"

	"rpp-node/prover/circuit/bench"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// checkBase tests the kernels that the standard exam does not need. They depend only on the base field of x.
func (d *Device) checkBase(x *field.Ext) error {
	if err := d.checkPermutations(x, 3, 2, 3); err != nil {
		return err
	}
	return d.checkTallNTT(x)
}

// checkTallNTT tests a transform whose long runs give it the three passes that otherwise begin at 2^22 rows.
func (d *Device) checkTallNTT(x *field.Ext) error {
	return d.checkNTT(x, nttCase{log: source.TileBits + 2, logBlowup: 1, sideMin: source.TileBits - 1, values: true})
}

// sampleMatrix returns a matrix of fixed pseudorandom elements.
func sampleMatrix(x *field.Ext, height, width int) matrix.Matrix {
	return matrix.Matrix{Width: width, Values: standardExam(x, merkle.Keccak).values(height * width)}
}

// compare downloads a matrix that newColumns has allocated, and compares it with the CPU's result. It ends
// a test that runs outside a job, so it also returns and clears the device's error.
func (d *Device) compare(what string, v view, want func(row, column int) field.Elem) (err error) {
	got := d.download(v.buffer, 0, v.height*v.width)
	d.wait()
	if err, d.err = d.err, nil; err != nil {
		return err
	}
	for i, value := range got {
		if row, column := i%v.height, i/v.height; value != want(row, column) {
			return fmt.Errorf("%w: row %d, column %d of %s differs from the result on the CPU", shard.ErrWrong, row, column, what)
		}
	}
	return nil
}

// checkPermutations tests a Poseidon2 table of 2^log rows, each with count permutations and some other columns.
func (d *Device) checkPermutations(x *field.Ext, log, count, others int) error {
	p := bench.NewPermutation(x.Base, permutationInputs)
	given, want := sampleMatrix(x, 1<<log, count*permutationInputs+others), matrix.New(1<<log, count*p.Width()+others)
	p.Complete(want, given)

	r, v := &run{Device: d, x: x}, d.newColumns(want.Height(), want.Width)
	defer d.free(v.buffer)
	r.permutations(given, v)
	return d.compare("a Poseidon2 table", v, func(row, column int) field.Elem { return want.Row(field.ReverseBits(row, log))[column] })
}

// nttCase is a transform of 2^log rows, whose passes have runs of at least 2^sideMin rows.
type nttCase struct {
	log, logBlowup, sideMin int
	values                  bool // if false, the input is coefficients and logBlowup is 0
}

// checkNTT tests a transform of some columns in the middle of a larger matrix, whose other cells must not change.
func (d *Device) checkNTT(x *field.Ext, c nttCase) error {
	const top, left, width = 3, 1, 2
	f, log := x.Base, c.log+c.logBlowup
	height, shift := 1<<log, f.Generator()
	whole := sampleMatrix(x, top+height+1, left+width+1)

	r, v := &run{Device: d, x: x}, d.newColumns(whole.Height(), whole.Width)
	r.twiddles, r.inverses = d.alloc(height), d.alloc(height)
	defer d.free(v.buffer, r.twiddles, r.inverses)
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
