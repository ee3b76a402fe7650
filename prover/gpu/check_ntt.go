package gpu

import (
	"fmt"
	"slices"

	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/source"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
)

// nttCase is a transform of 2^log rows, whose passes have runs of at least 2^sideMin rows.
type nttCase struct {
	log, logBlowup, sideMin int
	values                  bool // if false, the input is coefficients and logBlowup is 0
}

// compare runs the transform in the middle of a larger matrix, and compares all of that matrix with the
// result on the CPU.
func (c nttCase) compare(d *Device, x *field.Ext) error {
	const width, top = 2, 3
	f, logHeight := x.Base, c.log+c.logBlowup
	shift, whole := f.Generator(), matrix.Matrix{Width: 1 + width + 1}
	whole.Values = standardExam(x, merkle.Keccak).values((top + 1<<logHeight + 1) * whole.Width)

	r := &run{Device: d, x: x}
	r.twiddles, r.inverses = r.powers(1<<logHeight, f.One(), f.Root(logHeight), logHeight), r.powers(1<<logHeight, f.One(), f.RootInv(logHeight), logHeight)
	v := r.newColumns(whole.Height(), whole.Width)
	defer r.free(r.twiddles, r.inverses, v.buffer)
	r.ship(whole, ntt.Reversed, v)
	inner := v.rows(top, top+1<<logHeight).columns(1, 1+width)
	if c.values {
		r.transform(inner, passes(c.log, c.sideMin), true, shift)
	} else {
		r.evaluateCoefficients(inner, shift)
	}
	got := r.download(v.buffer, 0, len(whole.Values))
	d.wait()
	if err := d.err; err != nil {
		d.err = nil // as at the end of a job
		return err
	}

	for column := range whole.Width {
		want := make([]field.Elem, whole.Height())
		for row := range want {
			want[row] = whole.Row(row)[column]
		}
		if part := want[top:][:1<<logHeight]; column >= 1 && column <= width {
			coefficients := slices.Clone(part[:1<<c.log])
			if c.values {
				ntt.Inverse(f, coefficients)
			}
			ntt.NewCoset(f, shift, logHeight).Evaluate(part, coefficients)
		}
		if !slices.Equal(got[column*len(want):][:len(want)], want) {
			return fmt.Errorf("%w: column %d of an NTT of 2^%d rows differs from the result on the CPU", shard.ErrWrong, column, c.log)
		}
	}
	return nil
}

// largeNTT needs the kernels that the small tables of an exam do not. Its long runs give it the three passes
// that otherwise begin at 2^22 rows.
var largeNTT = nttCase{log: source.TileBits + 2, logBlowup: 1, sideMin: source.TileBits - 1, values: true}
