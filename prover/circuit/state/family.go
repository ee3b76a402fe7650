package state

import "rpp-node/prover/circuit/ledger"

// Family is the family. Its small variants are for tests and trials.
var Family = ledger.New(ledger.Family{
	Name:   "state",
	Format: "rpp-witness-state-1",
	Magic:  "rpp-wstt",
	Block:  true,
	Variants: []ledger.Variant{
		{Name: "block-4", Transactions: 4}, {Name: Default, Transactions: 512},
		{Name: "segment-4", Transactions: 4, Segment: true}, {Name: "segment-512", Transactions: 512, Segment: true},
	},
})

// Default is the variant that a chain's block needs.
const Default = "block-512"
