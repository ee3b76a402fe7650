package consensustest

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus"
)

// Every lie is caught by the check, where its recipe says.
func TestEveryLieIsCaught(t *testing.T) {
	circuittest.CheckCases(t, NegativeCases(), func(name string) (*air.Circuit, [][]int) {
		v, err := consensus.VariantByName(name)
		if err != nil {
			t.Fatal(err)
		}
		return consensus.Circuit(v), consensus.LogHeights(v)
	})
}

// What the lies start from can be proven, so that it is the lie that each case fails by.
func TestHonestWorld(t *testing.T) {
	l := lie{name: "none"}
	c := l.tell()
	v, err := consensus.VariantByName(c.Variant)
	if err != nil {
		t.Fatal(err)
	}
	if err := consensus.Circuit(v).Check(c.Traces, c.Publics); err != nil {
		t.Error(err)
	}
}
