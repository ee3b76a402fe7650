package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Circuit is the circuit of that shape.
func Circuit(name string, s ConsensusSize) *air.Circuit {
	tables := make([]air.Table, tableCount)
	tables[TableVote] = voteTable(s)
	tables[TableChains] = xmss.Chains(s.LogHeights()[TableChains])
	tables[TablePath] = path.Table()
	tables[TableSponge] = gadget.Sponge()
	tables[TableP2] = gadget.P2()
	return &air.Circuit{Name: name, Field: gadget.Field, Tables: tables}
}
