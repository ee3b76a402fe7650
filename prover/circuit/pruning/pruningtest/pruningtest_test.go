package pruningtest

import (
	"reflect"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// Every lie is caught by the check, where its recipe says; the public values that it
// starts from are honest.
func TestEveryLieIsCaught(t *testing.T) {
	circuittest.CheckCases(t, NegativeCases(), func(name string) (*air.Circuit, [][]int) {
		v, err := pruning.VariantByName(name)
		if err != nil {
			t.Fatal(err)
		}
		return pruning.Circuit(v), pruning.LogHeights(v)
	})
}

// The blocks that the lies are about can be proven honestly, so that it is the lie that
// each case fails by.
func TestHonestBlocks(t *testing.T) {
	for _, name := range []string{"block-16", "range-4x16"} {
		l := lie{name: "none", variant: name}
		c := l.tell()
		v, err := pruning.VariantByName(name)
		if err != nil {
			t.Fatal(err)
		}
		if err := pruning.Circuit(v).Check(c.Traces, c.Publics); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if !reflect.DeepEqual(c.Base, c.Publics) {
			t.Errorf("%s: the honest values differ from those of the honest traces", name)
		}
	}
}

// Cases share nothing: a test may overwrite what it was given.
func TestCasesAreMadeAnew(t *testing.T) {
	a, b := NegativeCases(), NegativeCases()
	for i := range a {
		a[i].Traces[0] = matrix.Matrix{}
		a[i].Base[pruning.PublicTable][0] = field.Elem(1)
		if b[i].Traces[0].Height() == 0 || b[i].Base[pruning.PublicTable][0] == field.Elem(1) {
			t.Fatalf("%s: shared with another call", a[i].Name)
		}
	}
}
