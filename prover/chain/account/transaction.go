package account

import (
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// Transaction is what a sender signs.
type Transaction struct {
	Chain  uint64        `json:"chain"`
	From   gadget.Digest `json:"from"` // address
	To     gadget.Digest `json:"to"`
	Key    gadget.Digest `json:"key"` // that the sender has from then on: his old one, or another
	Amount gadget.U128   `json:"amount"`
	Fee    uint64        `json:"fee"`
	Nonce  uint64        `json:"nonce"` // one more than the account's
	Leaf   uint32        `json:"leaf"`  // that signs it, at least the account's NextLeaf
	Tier   uint8         `json:"tier"`  // that the sender has at least
}

// TransactionLen is the number of elements of a transaction.
const TransactionLen = 3*gadget.DigestLen + gadget.LimbsU128 + 3*gadget.LimbsU64 + 2

// Elements are the elements of a transaction, in the order in which ID hashes them: from,
// to, key, amount, chain, fee, nonce, leaf, tier.
func (t *Transaction) Elements() []field.Elem {
	amount := gadget.LimbsOfU128(t.Amount)
	chain, fee, nonce := gadget.LimbsOfU64(t.Chain), gadget.LimbsOfU64(t.Fee), gadget.LimbsOfU64(t.Nonce)
	rest := []field.Elem{gadget.Field.FromUint(uint64(t.Leaf)), gadget.Field.FromUint(uint64(t.Tier))}
	return slices.Concat(t.From[:], t.To[:], t.Key[:], amount[:], chain[:], fee[:], nonce[:], rest)
}

// ID is the transaction's identifier, and the message that its signature is about.
func (t *Transaction) ID() gadget.Digest { return gadget.Hash(gadget.TransactionID, t.Elements()) }

// IDs are the identifiers of n transactions, made side by side.
func IDs(n int, transaction func(i int) *Transaction) []gadget.Digest {
	elements := make([][]field.Elem, n)
	for i := range elements {
		elements[i] = transaction(i).Elements()
	}
	return gadget.HashAll(gadget.TransactionID, elements)
}
