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
	"rpp-node/prover/platform/testenv"
)

// The free cells of beat are exactly those that Free lists, and P2 and Range8 have none. The packages of the
// other shared tables test their own free cells.
func TestEveryCell(t *testing.T) {
	single, batch := tables.UptimeSize{Windows: 1, Rows: 4}, tables.UptimeSize{Windows: 2, Rows: 4}
	for _, c := range []struct {
		size                tables.UptimeSize
		windows, heartbeats int
		balance             uint32
	}{{single, 1, 3, 10}, {single, 1, 1, timetoke.Cap - 1}, {single, 1, 2, timetoke.Cap}, {batch, 2, 2, 0}, {batch, 1, 3, 0}} {
		t.Run(fmt.Sprintf("%d of %d windows, %d heartbeats", c.windows, c.size.Windows, c.heartbeats), func(t *testing.T) {
			if c.heartbeats != 2 {
				testenv.FullOnly(t, "full rows are left to the long tests")
			}
			t.Parallel()
			scenario := &scene.Scenario{Chain: 7, Epoch: 3000, Slot: 700}
			for i := range c.heartbeats {
				scenario.Times = append(scenario.Times, header.Time(20500*header.Day+header.Hour+i*600))
			}
			for range c.windows {
				scenario.Windows = append(scenario.Windows, scene.Window{Proven: scenario.Times[0] - 5, Balance: c.balance})
			}
			made, err := scene.New(scenario, witness.NewStream("tables", "", 0, 1))
			if err != nil {
				t.Fatal(err)
			}
			assignment := tables.Fill(c.size, made.Input)
			assignment.Bind()
			traces, publics, err := assignment.Render(gadget.Tracer{})
			if err != nil {
				t.Fatal(err)
			}
			circuit := tables.Circuit("tampered", c.size)
			circuittest.CheckFree(t, circuit, traces, publics, map[int]func(row, column int) bool{
				tables.TableBeat: assignment.Free, tables.TableP2: nil, tables.TableRange8: nil,
			})
		})
	}
}
