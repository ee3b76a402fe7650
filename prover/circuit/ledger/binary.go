package ledger

import (
	"encoding/binary"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

// Bytes of an account and of a transaction.
const (
	accountBytes  = 4 + 3*gadget.DigestBytes + 16 + 8 + 4 + 1
	transferBytes = 4*gadget.DigestBytes + 16 + 8 + 8 + 1 + witness.SignatureBytes
)

// MaxBinaryBytes bounds a witness in binary.
const MaxBinaryBytes = witness.HeaderMax + 8 + 8 + gadget.DigestBytes + 2 + maxAccounts*accountBytes +
	4 + 2 + maxSiblings*gadget.DigestBytes + 2 + maxTransactions*transferBytes

func (f *Family) header() *witness.Header {
	return &witness.Header{Family: f.Name, Magic: f.Magic, Version: 1}
}

func appendU128(b []byte, v gadget.U128) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(b, v.Lo), v.Hi)
}

func takeU128(r *witness.Binary, field string) gadget.U128 {
	lo := r.Uint64(field)
	return gadget.U128{Hi: r.Uint64(field), Lo: lo}
}

// AppendBinary appends w in binary: little-endian, without padding.
func (w *Witness) AppendBinary(b []byte) []byte {
	le := binary.LittleEndian
	b = w.Family.header().Append(b, w.Variant)
	b = le.AppendUint64(b, w.Chain)
	if w.Family.Block {
		b = w.Proposer.AppendCanonical(le.AppendUint64(b, w.Height))
	}
	if s := w.Segment; s != nil {
		if b = append(appendU128(s.Prior.AppendCanonical(b), s.Carried), 0); s.Last {
			b[len(b)-1] = 1
		}
	}
	b = le.AppendUint16(b, uint16(len(w.Accounts)))
	for i := range w.Accounts {
		r := &w.Accounts[i].Record
		b = le.AppendUint32(b, w.Accounts[i].Slot)
		b = r.Next.AppendCanonical(r.Address.AppendCanonical(b))
		b = appendU128(b, r.Balance)
		b = le.AppendUint64(b, r.Nonce)
		b = append(le.AppendUint32(b, r.NextLeaf), r.Tier)
		b = r.Key.AppendCanonical(b)
	}
	b = le.AppendUint32(b, w.Free)
	b = le.AppendUint16(b, uint16(len(w.Siblings)))
	b = witness.AppendDigests(b, w.Siblings)
	b = le.AppendUint16(b, uint16(len(w.Transfers)))
	for i := range w.Transfers {
		t := &w.Transfers[i]
		b = t.Key.AppendCanonical(t.To.AppendCanonical(t.From.AppendCanonical(b)))
		b = appendU128(b, t.Amount)
		b = le.AppendUint64(le.AppendUint64(b, t.Fee), t.Nonce)
		b = t.Signer.AppendCanonical(append(b, t.Tier))
		b = witness.AppendSignature(b, &t.Signature)
	}
	return b
}

// DecodeBinary reads what AppendBinary wrote, and nothing else: a witness has one binary
// form.
func (f *Family) DecodeBinary(data []byte) (*Witness, error) {
	return changeable(f.decodeBinary(data, nil))
}

func (f *Family) decodeBinary(data []byte, loop gadget.Loop) (*Witness, error) {
	r, variant := witness.OpenBinary(data, MaxBinaryBytes, ErrWitness, f.header())
	w := &Witness{Family: f, Variant: variant, Chain: r.Uint64("chain")}
	if f.Block {
		w.Height, w.Proposer = r.Uint64("height"), r.Digest("proposer")
	}
	if v, err := f.Variant(variant); err == nil && v.Segment {
		w.Segment = &Segment{Prior: r.Digest("segment.prior"), Carried: takeU128(r, "segment.carried")}
		last := r.Uint8("segment.last")
		if w.Segment.Last = last == 1; last > 1 {
			r.Fail("segment.last: %d; want 0 or 1", last)
		}
	}
	w.Accounts = witness.Records(r, loop, "accounts", r.Count("accounts", maxAccounts), accountBytes, takeAccount)
	w.Free = r.Uint32("free")
	w.Siblings = witness.Records(r, loop, "siblings", r.Count("siblings", maxSiblings), gadget.DigestBytes, takeSibling)
	w.Transfers = witness.Records(r, loop, "transactions", r.Count("transactions", maxTransactions), transferBytes, takeTransfer)
	if err := r.Close(); err != nil {
		return nil, err
	}
	return w.checked(loop)
}

func takeSibling(r *witness.Binary, field string, d *gadget.Digest) { *d = r.Digest(field) }

func takeAccount(r *witness.Binary, field string, a *Account) {
	a.Slot = r.Uint32(field + ".slot")
	a.Record.Address = r.Digest(field + ".address")
	a.Record.Next = r.Digest(field + ".next")
	a.Record.Balance = takeU128(r, field+".balance")
	a.Record.Nonce = r.Uint64(field + ".nonce")
	a.Record.NextLeaf = r.Uint32(field + ".next_leaf")
	a.Record.Tier = r.Uint8(field + ".tier")
	a.Record.Key = r.Digest(field + ".key")
}

func takeTransfer(r *witness.Binary, field string, t *Transfer) {
	t.From = r.Digest(field + ".from")
	t.To = r.Digest(field + ".to")
	t.Key = r.Digest(field + ".key")
	t.Amount = takeU128(r, field+".amount")
	t.Fee = r.Uint64(field + ".fee")
	t.Nonce = r.Uint64(field + ".nonce")
	t.Tier = r.Uint8(field + ".tier")
	t.Signer = r.Digest(field + ".signer")
	r.Signature(field+".signature", &t.Signature)
}
