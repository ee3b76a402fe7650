package tables

import (
	"math/bits"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// LedgerSize is what a variant fixes of the circuit.
type LedgerSize struct {
	Transactions int // at most; exactly one, if Block is not set
	// Block says that the list is a block's: it begins with the block's height and
	// proposer, and the proposer receives the fees.
	Block bool
	// Appends says that a new account takes the next free slot of the tree: version 2
	// of the circuits.
	Appends bool
	// Segment says that the list is a part of a block's: it goes on from the digest and the fees of
	// the parts before it, and the proposer receives nothing before the last.
	Segment bool
}

// The tables, in the order of the circuit.
const (
	TableAccess = iota // holds all public values
	TableChains
	TableUpdate
	TableSponge
	TableP2
	TableLimbs
	TableRange8
	TableEmpty // only where new accounts are appended
	tablesOfAll
)

// Tables is how many tables the circuit has.
func (s LedgerSize) Tables() int {
	if s.Appends {
		return tablesOfAll
	}
	return TableEmpty
}

// What the rows of access take of other tables: blocks of Sponge, rows of updates, and
// questions about limbs.
const (
	recordBlocks      = (account.RecordLen + gadget.Rate - 1) / gadget.Rate
	transactionBlocks = (account.TransactionLen + gadget.Rate - 1) / gadget.Rate
	receiptBlocks     = 3 * recordBlocks // a neighbour before and after, and a new account
	appendBlocks      = recordBlocks     // the account in the slot before
	updateRows        = account.Depth + 1
	limbsOfSpend      = 9
	limbsOfReceipt    = 5
	limbsOfClose      = 3
)

// LogHeights is the log2 of every table's height. A variant has one vector: it has space for
// lists of which every transaction opens an account.
func (s LedgerSize) LogHeights() []int {
	n := s.Transactions
	receipts, credits := n, 0
	if s.Block {
		receipts, credits = n+1, 1
	}
	_, head := s.list()
	sponge := n*(2*recordBlocks+transactionBlocks+1) + receipts*receiptBlocks + int(head)
	if s.Appends {
		sponge += receipts * appendBlocks
	}
	updates := n + 2*receipts
	// Beside the sponge's, a signature takes one permutation and a path, a first key one.
	permutations := sponge + n*(2+signature.Depth) + 2*account.Depth*updates
	heights := []int{
		TableAccess: ceilLog2(n*rowsOfTransfer + 1 + credits*rowsOfTransfer),
		TableChains: ceilLog2(n * xmss.RunRows),
		TableUpdate: ceilLog2(updates*updateRows + n*(signature.Depth+1)),
		TableSponge: ceilLog2(sponge),
		TableP2:     ceilLog2(permutations),
		TableLimbs:  ceilLog2(n*limbsOfSpend + receipts*limbsOfReceipt + limbsOfClose),
		TableRange8: gadget.Range8LogHeight,
		TableEmpty:  path.EmptyLogHeight,
	}
	return heights[:s.Tables()]
}

func ceilLog2(n int) int { return bits.Len(uint(n - 1)) }
