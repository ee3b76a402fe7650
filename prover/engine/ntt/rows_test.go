//width:both

package ntt

import (
	"math/rand/v2"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

func TestExtendRowsEqualsTheWholeExtension(t *testing.T) {
	everySet(t, func(t *testing.T) {
		f, r := fields[0], rand.New(rand.NewPCG(1, 2))
		allPanels := func(n int, body func(from, to int)) { body(0, n) }
		for log := 1; log <= 14; log++ {
			width, logBlowup, in := 1+r.IntN(50), log%4, []Order{Natural, Reversed}[r.IntN(2)]
			values := make([]field.Elem, width<<log)
			for i := range values {
				values[i] = f.FromUint(r.Uint64())
			}
			whole := make([]field.Elem, len(values)<<logBlowup)
			ExtendTo(f, each, whole, values, width, log, logBlowup, in, f.One(), f.Generator())
			rows := make([]int, 1+r.IntN(40))
			for i := range rows {
				rows[i] = r.IntN(1 << (log + logBlowup))
			}
			slices.Sort(rows)
			got := make([]field.Elem, width*len(rows))
			ExtendRows(f, allPanels, got, rows, values, width, log, logBlowup, in, f.One(), f.Generator())
			for i, row := range rows {
				if !slices.Equal(got[i*width:][:width], whole[row*width:][:width]) {
					t.Fatalf("2^%d rows of %d columns, blow-up 2^%d: row %d differs", log, width, logBlowup, row)
				}
			}
		}
	})
}
