package uptimetest

import (
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/uptime"
)

// Every lie is caught by the check, where its recipe says.
func TestEveryLieIsCaught(t *testing.T) {
	circuittest.CheckCases(t, NegativeCases(), func(name string) (*air.Circuit, [][]int) {
		v, err := uptime.VariantByName(name)
		if err != nil {
			t.Fatal(err)
		}
		return uptime.Circuit(v), uptime.LogHeights(v)
	})
}

// What the lies start from can be proven, so that it is the lie that each case fails by.
func TestHonestScenario(t *testing.T) {
	for _, v := range uptime.Variants()[:3] {
		l := lie{name: "none", variant: v.Name}
		c := l.tell()
		if err := uptime.Circuit(v).Check(c.Traces, c.Publics); err != nil {
			t.Errorf("%s: %v", v.Name, err)
		}
	}
}
