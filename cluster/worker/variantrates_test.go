package worker

import (
	"math"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
)

// A device of 30 ms and a billion cells a second is known at every size from two proofs.
func TestVariantRates(t *testing.T) {
	rate := func(v *circuit.Variant) float64 { return float64(v.Cells()) / (0.03 + float64(v.Cells())/1e9) }
	for _, f := range circuit.Families() {
		proofs := 0
		rates := variantRates(&f, func(sample string) float64 {
			proofs++
			v, err := f.Variant(strings.TrimPrefix(sample, f.Name+"/"))
			if err != nil {
				t.Fatal(err)
			}
			return rate(v)
		})
		for _, v := range f.Variants {
			if got := rates[f.Name+"/"+v.KeyName()]; math.Abs(got/rate(&v)-1) > 1e-9 || proofs > 2 {
				t.Errorf("%s/%s: %.0f after %d proofs, want %.0f", f.Name, v.Name, got, proofs, rate(&v))
			}
		}
		if rates := variantRates(&f, func(string) float64 { return 0 }); rates != nil {
			t.Errorf("without a measurement: %v", rates)
		}
	}
}
