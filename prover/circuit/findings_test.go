package circuit

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/lookup"
	"rpp-node/prover/usercircuit/lint"
)

func TestFamiliesHaveNoFindings(t *testing.T) {
	for _, f := range Families() {
		for _, v := range f.Variants {
			if testing.Short() && v.Capacity > 16 {
				continue
			}
			// A packed table has only the sums of its weights, as far as the check knows.
			for _, c := range []*air.Circuit{v.Circuit(), lookup.Pack(v.Circuit(), nil)} {
				if report := lint.Check(c, lint.Options{}); len(report.Findings)+len(report.Unchecked) > 0 {
					t.Errorf("%s/%s: %v", v.Family, v.Name, report)
				}
			}
		}
	}
}
