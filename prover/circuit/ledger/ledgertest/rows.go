package ledgertest

import (
	"slices"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/field"
)

// rowsOf is the number of rows of a transfer; those of transaction n begin at n·rowsOf.
const rowsOf = 3

// Places among the elements of a record.
const (
	recordBalance = 2 * gadget.DigestLen
	recordNonce   = recordBalance + gadget.LimbsU128
)

// Places among the elements of a transaction.
const (
	transactionAmount = 3 * gadget.DigestLen
	transactionFee    = transactionAmount + gadget.LimbsU128 + gadget.LimbsU64
	transactionNonce  = transactionFee + gadget.LimbsU64
)

// end is the row of the list's end.
func end(s *tables.Assignment) int {
	return slices.IndexFunc(s.Rows, func(r tables.Row) bool { return r.Close != 0 })
}

// retrace makes leaves, paths and roots follow from the records of the rows. Who is
// touched again is found as he was left.
func (w *world) retrace(s *tables.Assignment) {
	accounts := tree.Build(w.first, account.Depth)
	left := map[uint32][]field.Elem{}
	for i := range s.Rows {
		r := &s.Rows[i]
		r.Root = accounts.Root()
		if r.Spend == 0 && r.Link == 0 && r.Open == 0 && r.Credit == 0 {
			continue
		}
		if old := left[r.Slot]; old != nil {
			r.Old = old
			r.Before = gadget.Hash(gadget.AccountLeaf, old)
		}
		if r.Last != nil {
			if last := left[r.Slot-1]; last != nil {
				r.Last = last
			}
			r.Before, r.LastSiblings = gadget.Hash(gadget.AccountLeaf, r.Last), accounts.Path(uint64(r.Slot-1))
		}
		left[r.Slot] = r.New
		r.After = gadget.Hash(gadget.AccountLeaf, r.New)
		r.Siblings = accounts.Path(uint64(r.Slot))
		accounts.Set(uint64(r.Slot), r.After)
	}
}

// resign signs the elements of transaction n as they are.
func (w *world) resign(s *tables.Assignment, n int, by *signature.Key) {
	r := &s.Rows[n*rowsOf]
	r.ID = gadget.Hash(gadget.TransactionID, r.Transaction)
	r.Signature = sign(by, r.Signature.Leaf, r.ID)
	copy(s.List[len(s.List)-(len(w.list)-n)*gadget.DigestLen:], r.ID[:])
}

// amount gives transaction n limbs of an amount, which need not be any.
func (w *world) amount(s *tables.Assignment, n int, limbs [gadget.LimbsU128]field.Elem) {
	copy(s.Rows[n*rowsOf].Transaction[transactionAmount:], limbs[:])
	for i := range rowsOf {
		s.Rows[n*rowsOf+i].Amount = limbs
	}
	w.resign(s, n, w.list[n].signer)
}

func add(to *field.Elem, v int64) { *to = gadget.Field.Add(*to, gadget.Field.FromInt(v)) }
