package fri

import (
	"rpp-node/prover/field"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// VerifyWithout is Verify without one rule, by the name of the bug that its absence is.
func (v *VerifierOf[T]) VerifyWithout(rule string, t challenger.Transcript, rounds []RoundOf[T], p *codec.FRIProofOf[T]) error {
	c := strict[T]()
	switch rule {
	case "FR1":
		c.finalPolyLen = func(int, int) error { return nil }
	case "FR2":
		c.rollIn = func(x field.Arithmetic[T], _ T, _ int) T { return x.One() }
	case "FR4":
		c.inputCount = func(int, int) error { return nil }
	case "FR7":
		c.rowWidth = func(_ int, in *codec.BatchOpening, j int) int { return len(in.Rows[0][j]) }
	default:
		panic("no rule " + rule)
	}
	s := session[T]{VerifierOf: v, checks: c, t: t, rounds: rounds, p: p}
	return s.run()
}

// Fold folds one row, as the definition says: FoldRows and FoldRowsAt are compared with
// it. It overwrites values. Their points are x·u for the first point x and the roots of unity u of the row's
// size in bit-reversed order; after a halving they are x²·u, u being half as many roots.
func (d *FolderOf[T]) Fold(row int, values []T) T {
	x, f := d.x, d.x.Base
	rows := d.logHeight - d.logArity
	inv := f.Exp(f.RootInv(d.logHeight), uint64(field.ReverseBits(row, rows))) // 1/x
	for i := range d.logArity {
		half := len(values) / 2
		for t := range half {
			lo, hi, at := values[2*t], values[2*t+1], f.Mul(inv, d.turns[t])
			var mean, slope T
			for k := range x.D {
				mean[k] = f.Mul(f.Add(lo[k], hi[k]), f.Half())
				slope[k] = f.Mul(f.Sub(lo[k], hi[k]), at)
			}
			x.MulTo(&slope, &slope, &d.betas[i])
			for k := range x.D {
				values[t][k] = f.Add(mean[k], slope[k])
			}
		}
		values = values[:half]
		inv = f.Square(inv)
	}
	return values[0]
}
