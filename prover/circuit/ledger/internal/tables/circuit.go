package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Circuit is the circuit of that shape.
func Circuit(name string, s LedgerSize) *air.Circuit {
	tables := make([]air.Table, s.Tables())
	tables[TableAccess] = accessTable(s)
	tables[TableChains] = xmss.Chains(s.LogHeights()[TableChains])
	if s.Appends {
		tables[TableUpdate], tables[TableEmpty] = path.GrowTable(), path.EmptyTable()
	} else {
		tables[TableUpdate] = path.UpdateTable()
	}
	tables[TableSponge] = gadget.Sponge()
	tables[TableP2] = gadget.P2()
	tables[TableLimbs] = integer.Table()
	tables[TableRange8] = gadget.Range8()
	return &air.Circuit{Name: name, Field: gadget.Field, Tables: tables}
}
