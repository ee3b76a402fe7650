package lint_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/lint"
)

// A definition has only the sum of the weights of a packed lookup. That sum must cover each count, whatever its sign.
func TestWeightMustCoverTheMagnitudeOfACount(t *testing.T) {
	for name, count := range map[string]func(*draft) air.Expr{
		"0 or 3":    func(d *draft) air.Expr { return d.a.Scale(3) },
		"-3 or 1":   func(d *draft) air.Expr { return d.Const(1).Sub(d.a.Scale(4)) },
		"-1 or 3":   func(d *draft) air.Expr { return d.a.Scale(4).SubConst(1) },
		"-3 to 2":   func(d *draft) air.Expr { return d.b.Scale(2).Sub(d.a.Scale(3)) },
		"-3 or 0":   func(d *draft) air.Expr { return d.a.Scale(3).Neg() },
		"always -3": func(d *draft) air.Expr { return d.Const(3).Neg() },
	} {
		for weight, want := range map[uint32]string{2: "count-above-weight", 3: ""} {
			if weight == 2 && (name == "-3 or 0" || name == "always -3") { // A packed lookup cannot tell these messages from entries.
				continue
			}
			expect(t, want, append(columnsAndPublics, lint.UnsoundLookup), cases{fmt.Sprintf("%s with the weight %d", name, weight): func(d *draft) {
				d.bits(d.a, d.b)
				d.Send("wire", count(d), weight, d.Const(1), d.x)
				d.Send("wire", d.Const(1), 1, d.Const(0), d.y)
				d.Provide("wire", d.m, d.Const(0), d.number)
			}})
		}
	}
}
