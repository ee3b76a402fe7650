package tables_test

import (
	"fmt"
	"testing"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/circuit/witness"
)

// Every cell of every table is changed, one at a time. Of beat exactly those are free that
// Free lists; of the shared tables those that their packages' own tests list, and of P2
// and Range8 none.
func TestEveryCell(t *testing.T) {
	single, batch := tables.Shape{Windows: 1, Rows: 4}, tables.Shape{Windows: 2, Rows: 4}
	for _, c := range []struct {
		shape               tables.Shape
		windows, heartbeats int
		balance             uint32
	}{{single, 1, 3, 10}, {single, 1, 1, timetoke.Cap - 1}, {single, 1, 2, timetoke.Cap}, {batch, 2, 2, 0}, {batch, 1, 3, 0}} {
		t.Run(fmt.Sprintf("%d of %d windows, %d heartbeats", c.windows, c.shape.Windows, c.heartbeats), func(t *testing.T) {
			if testing.Short() && c.heartbeats != 2 {
				t.Skip("full rows are left to the long tests")
			}
			t.Parallel()
			plan := &scene.Plan{Chain: 7, Epoch: 3000, Slot: 700}
			for i := range c.heartbeats {
				plan.Times = append(plan.Times, header.Time(20500*header.Day+header.Hour+i*600))
			}
			for range c.windows {
				plan.Windows = append(plan.Windows, scene.Window{Proven: plan.Times[0] - 5, Balance: c.balance})
			}
			made, err := scene.New(plan, witness.NewStream("tables", "", 0, 1))
			if err != nil {
				t.Fatal(err)
			}
			sheet := tables.Fill(c.shape, made.Input)
			sheet.Bind()
			traces, publics, err := sheet.Render(gadget.Tracer{})
			if err != nil {
				t.Fatal(err)
			}
			circuit := tables.Circuit("tampered", c.shape)
			if err := circuit.Check(traces, publics); err != nil {
				t.Fatal(err)
			}
			loose := map[circuittest.Cell]bool{}
			for _, cell := range circuittest.Loose(circuit, traces, publics) {
				loose[cell] = true
				if cell.Table == tables.TableP2 || cell.Table == tables.TableRange8 {
					t.Errorf("table %s, row %d, column %d is free", circuit.Tables[cell.Table].Name, cell.Row, cell.Column)
				}
			}
			beat := traces[tables.TableBeat]
			for row := range beat.Height() {
				for column := range beat.Width {
					if free := sheet.Free(row, column); free != loose[circuittest.Cell{Table: tables.TableBeat, Row: row, Column: column}] {
						t.Errorf("row %d, column %d: listed as free: %v, not so", row, column, free)
					}
				}
			}
		})
	}
}
