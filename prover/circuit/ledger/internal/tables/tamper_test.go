package tables_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
	"rpp-node/prover/platform/testenv"
)

// The free cells of access are exactly those that Free lists, and P2 and Range8 have none. The packages of the
// other shared tables test their own free cells.
func TestEveryCell(t *testing.T) {
	testenv.Long(t)
	opened := 0
	for _, c := range []struct {
		f       *ledger.Family
		size    int
		seed    uint64
		variant int
	}{{transaction.Family, 1, 0, 0}, {transaction.Family, 1, 5, 0}, {state.Family, 4, 1, 0}, {state.Family, 0, 3, 0}, {state.Family, 1, 2, 2}} {
		if testing.Short() && (c.size == 4 || c.variant > 0) {
			continue
		}
		v := c.f.Variants[c.variant]
		name := fmt.Sprintf("%s of %d, seed %d", c.f.Name, c.size, c.seed)
		w, err := v.Sample(c.size, c.seed)
		if v.Segment { // one in the middle of its block
			var all []*ledger.Witness
			if all, err = v.SampleChain(c.size, 3, c.seed, nil); err == nil {
				w = all[1]
			}
		}
		if err != nil {
			t.Fatal(err)
		}
		traces, publics, err := v.Traces(w)
		if err != nil {
			t.Fatal(err)
		}
		access := traces[tables.TableAccess]
		opened += tables.Opens(access.Values)
		size := tables.LedgerSize{Transactions: v.Transactions, Block: c.f.Block, Appends: true}
		free := func(row, column int) bool { return tables.Free(size, access.Row(row), column) }
		t.Run(name, func(t *testing.T) {
			circuittest.CheckFree(t, v.Circuit(), traces, publics, map[int]func(row, column int) bool{
				tables.TableAccess: free, tables.TableP2: nil, tables.TableRange8: nil,
			})
		})
	}
	if opened == 0 {
		t.Error("no sample opens an account: choose other seeds")
	}
}
