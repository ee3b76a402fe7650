package ledgertest

import (
	"fmt"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/platform/testenv"
)

var families = []*ledger.Family{transaction.Family, state.Family}

type versioned struct {
	ledger.Variant
	f *ledger.Family
}

// variants are the smallest of each family, in every version.
func variants() (all []versioned) {
	for _, f := range families {
		all = append(all, versioned{f.Variants[0], f}, versioned{f.Former[0], f})
	}
	return all
}

// Every lie is caught by the check, where its recipe says.
func TestEveryLieIsCaught(t *testing.T) {
	testenv.Long(t)
	for _, v := range variants() {
		t.Run(fmt.Sprintf("%s/version %d", v.f.Name, v.Version), func(t *testing.T) {
			circuittest.CheckCases(t, CasesOf(v.f, v.Variant), func(string) (*air.Circuit, [][]int) { return v.Circuit(), v.LogHeights() })
		})
	}
}

// What the lies start from can be proven, so that it is the lie that each case fails by.
func TestHonestWorld(t *testing.T) {
	w := honest(tables.LedgerSize{Transactions: 3, Block: true, Appends: true})
	if w.play().Transfers[toNewcomer].Neighbour.Slot != nobody {
		t.Error("the newcomer has another neighbour than nobody: lies about him would be others about the neighbour")
	}
	for _, v := range variants() {
		l := lie{name: "none"}
		c := l.tell(v.f, v.Variant)
		if err := v.Circuit().Check(c.Traces, c.Publics); err != nil {
			t.Errorf("%s version %d: %v", v.f.Name, v.Version, err)
		}
	}
}
