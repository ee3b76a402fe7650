package ledger

import (
	"fmt"
	"math"

	"rpp-node/prover/chain/account"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/ledger/internal/tables"
	"rpp-node/prover/poseidon2"
)

// apply checks w and applies its list to its accounts, by the chain's rules:
//
//   - a sender's key signs the transaction, with a leaf from the account's NextLeaf on;
//     an account without a key has the one that its address is made of;
//   - the nonce is one more than the account's, the tier at least the one named;
//   - the balance is at least amount and fee together, and no balance passes 2^128;
//   - a receiver without an account gets one;
//   - in a block, the proposer receives all fees when the last transaction is done.
func (w *Witness) apply(v Variant, loop gadget.Loop) (*tables.Input, error) {
	if err := w.check(v); err != nil {
		return nil, err
	}
	unshown := v.appends() && !w.showsFree()
	if w.applied != nil && !unshown {
		return w.applied, nil
	}
	var b *book
	var err error
	var unsigned []error
	loop.All(func() { b, err = w.open(w.receivers()) }, func() { unsigned = w.unsigned(loop) })
	if err != nil {
		return nil, err
	}
	if unshown {
		return nil, w.unshown()
	}
	in := &tables.Input{Chain: w.Chain, Height: w.Height, Root: b.leaves.Root()}
	if v.Segment {
		in.Segment, in.Proposer = *w.Segment, w.Proposer
	}
	in.Transfers, b.changes = make([]tables.Transfer, 0, len(w.Transfers)), make([]change, 0, 3*len(w.Transfers))
	fees := in.Segment.Carried
	for i := range w.Transfers {
		t := &w.Transfers[i]
		field := fmt.Sprintf("transactions[%d]", i)
		done := tables.Transfer{Transaction: t.Transaction, Signer: t.Signer, Signature: &t.Signature}
		if done.Payment, err = b.pay(field, t, unsigned[i]); err != nil {
			return nil, err
		}
		if done.Receipt, err = b.receive(field+".to", t.To, t.Amount); err != nil {
			return nil, err
		}
		var fits bool
		if fees, fits = fees.Add(gadget.U128{Lo: t.Fee}); !fits {
			return nil, bad("segment.carried: the total fees reach 2^128; use the value from the previous segment")
		}
		in.Transfers = append(in.Transfers, done)
	}
	if w.pays() {
		receipt, err := b.receive("proposer", w.Proposer, fees)
		if err != nil {
			return nil, err
		}
		in.Fees = &receipt
	}
	for i := range w.Accounts {
		if a := &w.Accounts[i]; !b.entries[a.Record.Address].touched && a.Slot+1 != w.Free {
			return nil, bad("accounts[%d]: no transaction uses slot %d; remove this account", i, a.Slot)
		}
	}
	b.close(in, loop)
	return in, nil
}

// ids are the identifiers of the transactions.
func ids(transfers []Transfer) []gadget.Digest {
	return account.IDs(len(transfers), func(i int) *account.Transaction { return &transfers[i].Transaction })
}

// unsigned says of each transaction why its signature is not its signer's, or nil.
func (w *Witness) unsigned(loop gadget.Loop) []error {
	errs := make([]error, len(w.Transfers))
	loop.Chunks(len(errs), poseidon2.Lanes, func(from, to int) {
		transfers := w.Transfers[from:to]
		claims := make([]signature.Claim, len(transfers))
		for i, id := range ids(transfers) {
			claims[i] = signature.Claim{Key: transfers[i].Signer, Message: id, Signature: &transfers[i].Signature}
		}
		copy(errs[from:], signature.VerifyAll(claims))
	})
	return errs
}

// pay has the sender pay amount and fee, unless the transaction is unsigned.
func (b *book) pay(field string, t *Transfer, unsigned error) (tables.Change, error) {
	no := func(name, format string, a ...any) (tables.Change, error) {
		return tables.Change{}, bad("%s.%s: %s", field, name, fmt.Sprintf(format, a...))
	}
	e := b.entries[t.From]
	if e == nil {
		return no("from", "%s has no account in the witness; add the account, or remove the transaction", t.From)
	}
	r := e.record
	switch {
	case r.Nonce == math.MaxUint64 || t.Nonce != r.Nonce+1:
		return no("nonce", "%d, but the account's last nonce was %d; put the sender's transactions in order", t.Nonce, r.Nonce)
	case t.Leaf < r.NextLeaf:
		return no("leaf", "%d, but the account has used all leaves below %d; sign with an unused leaf", t.Leaf, r.NextLeaf)
	case t.Tier > r.Tier:
		return no("tier", "%d, but the account's tier is %d; remove the transaction", t.Tier, r.Tier)
	case r.Key == gadget.Digest{} && account.AddressOf(t.Signer) != r.Address:
		return no("signer", "%s is not the key from which the address is derived; sign with the key of the address", t.Signer)
	case r.Key != gadget.Digest{} && t.Signer != r.Key:
		return no("signer", "%s, but the account's key is %s; sign with the account's key", t.Signer, r.Key)
	}
	if unsigned != nil {
		return no("signature", "%v; sign the transaction again, with an unused leaf", unsigned)
	}
	var enough, fits bool
	cost, fits := t.Amount.Add(gadget.U128{Lo: t.Fee})
	if r.Balance, enough = r.Balance.Sub(cost); !fits || !enough {
		return no("amount", "%s plus a fee of %d exceeds the account's balance of %s; remove the transaction", t.Amount, t.Fee, e.record.Balance)
	}
	r.Nonce, r.NextLeaf, r.Key = t.Nonce, t.Leaf+1, t.Key
	return b.replace(e, e.record, r), nil
}
