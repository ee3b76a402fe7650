package tables

import "rpp-node/prover/circuit/gadget"

// PublicField is a named run of public values.
type PublicField struct {
	Name     string
	Elements int
}

// Names of the public values.
const (
	Before = "before" // root of the accounts before the list
	After  = "after"  // and after it
	List   = "list"   // digest
	Count  = "count"  // of transactions
	Fees   = "fees"   // in all
	Height = "height" // only of a block
	Chain  = "chain"

	// Only of a segment.
	Prior   = "prior"   // List of the segment before
	Carried = "carried" // its Fees
	Last    = "last"    // 1 if the block ends with this one, else 0
)

// PublicFields lists the public values, all of table access, in order.
func (s LedgerSize) PublicFields() []PublicField {
	if s.Segment {
		return append(LedgerSize{Block: true}.PublicFields(), PublicField{Prior, gadget.DigestLen}, PublicField{Carried, gadget.LimbsU128}, PublicField{Last, 1})
	}
	if s.Block {
		return []PublicField{
			{Before, gadget.DigestLen}, {After, gadget.DigestLen}, {List, gadget.DigestLen}, {Count, 1},
			{Fees, gadget.LimbsU128}, {Height, gadget.LimbsU64}, {Chain, gadget.LimbsU64},
		}
	}
	return []PublicField{
		{List, gadget.DigestLen}, {Count, 1}, {Before, gadget.DigestLen}, {After, gadget.DigestLen},
		{Fees, gadget.LimbsU64}, {Chain, gadget.LimbsU64},
	}
}

// place is where a public value begins, and how many elements it has. Without a name, it
// is the end of all.
func (s LedgerSize) place(name string) (at, elements int) {
	for _, f := range s.PublicFields() {
		if f.Name == name {
			return at, f.Elements
		}
		at += f.Elements
	}
	return at, 0
}

// The families' own messages.
var (
	TransactionList = gadget.Domain{Family: gadget.FamilyTransaction, Tag: 1} // ids, 8 each
	BlockList       = gadget.Domain{Family: gadget.FamilyState, Tag: 1}       // height 4, chain 4, proposer's address 8, ids, 8 each
	SegmentList     = gadget.Domain{Family: gadget.FamilyState, Tag: 2}       // the same, with the prior digest 8 before the ids
)

// headBlocks are the blocks of a block's list before its ids.
const headBlocks = 2

// list is the domain of the list's digest, and the number of blocks before its ids.
func (s LedgerSize) list() (d gadget.Domain, head uint64) {
	if s.Segment {
		return SegmentList, headBlocks + 1
	}
	if s.Block {
		return BlockList, headBlocks
	}
	return TransactionList, 0
}

// Ids of the messages of Sponge. Those of a transfer are distances from 8 times the count
// of its row, those of the fees' receipt from 8 times one more.
const (
	messageSender    = 0 // the record before; the one after it follows, as with the others
	messageID        = 2
	messageNeighbour = 3
	messageReceiver  = 5
	messageList      = 7 // once: a distance that no row takes
	messages         = 8
)
