package gpus

import (
	"testing"

	"rpp-node/prover/field"
	"rpp-node/prover/usercircuit/custom"
)

func TestSchemeHasEveryExtension(t *testing.T) {
	for _, f := range field.Fields {
		for _, degree := range []int{4, 5, 8} {
			if x := SchemeOf(custom.Scheme{Field: f.Name(), Degree: degree}).Ext; x == nil || x.Base != f || x.D != degree {
				t.Errorf("%s of degree %d has the extension %v", f.Name(), degree, x)
			}
		}
	}
}
