package tables_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/circuit/state"
	"rpp-node/prover/circuit/transaction"
)

// Every cell of every table is changed, one at a time. Of access exactly those are free that
// Free says; of the shared tables those that their packages' own tests list, and of P2 and
// Range8 none.
func TestEveryCell(t *testing.T) {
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
		circuit := v.Circuit()
		loose := map[circuittest.Cell]bool{}
		for _, cell := range circuittest.Loose(circuit, traces, publics) {
			loose[cell] = true
			if cell.Table == tables.TableP2 || cell.Table == tables.TableRange8 {
				t.Errorf("%s: table %s, row %d, column %d is free", name, circuit.Tables[cell.Table].Name, cell.Row, cell.Column)
			}
		}
		shape := tables.Shape{Transactions: v.Transactions, Block: c.f.Block, Appends: true}
		for row := range access.Height() {
			for column := range access.Width {
				free := tables.Free(shape, access.Row(row), column)
				if free != loose[circuittest.Cell{Table: tables.TableAccess, Row: row, Column: column}] {
					t.Errorf("%s: row %d, column %d: listed as free: %v, not so", name, row, column, free)
				}
			}
		}
	}
	if opened == 0 {
		t.Error("no sample opens an account: choose other seeds")
	}
}
