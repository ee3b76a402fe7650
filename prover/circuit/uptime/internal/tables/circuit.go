package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Circuit is the circuit of that shape.
func Circuit(name string, s UptimeSize) *air.Circuit {
	tables := make([]air.Table, tableCount)
	tables[TableBeat] = beatTable(s)
	tables[TableChains] = xmss.Chains(s.LogHeights()[TableChains])
	tables[TableUpdate] = path.UpdateTable()
	tables[TableSponge] = gadget.Sponge()
	tables[TableP2] = gadget.P2()
	tables[TableRange8] = gadget.Range8()
	return &air.Circuit{Name: name, Field: gadget.Field, Tables: tables}
}
