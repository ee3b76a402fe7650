package ledger

import (
	"fmt"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/witness"
)

// Limits of the decoders. A transaction touches a sender, and a receiver or his neighbour;
// a block touches one account more.
const (
	maxAccounts = 2*maxTransactions + 1
	maxSiblings = (maxAccounts + maxTransactions + 1) * 32 // below 2^16
)

// MaxJSONBytes bounds a witness in JSON, white space included.
const MaxJSONBytes = 12 << 20

// AppendJSON appends w in its one canonical JSON text, an account, a digest, a transaction
// a line.
func (w *Witness) AppendJSON(b []byte) []byte {
	b = fmt.Appendf(b, "{\n  \"format\": %q,\n  \"variant\": %q,\n  \"chain\": %d,\n", w.Family.Format, w.Variant, w.Chain)
	if w.Family.Block {
		b = fmt.Appendf(b, "  \"height\": %d,\n  \"proposer\": \"%s\",\n", w.Height, w.Proposer)
	}
	if s := w.Segment; s != nil {
		b = fmt.Appendf(b, "  \"segment\": {\"prior\": \"%s\", \"carried\": \"%s\", \"last\": %t},\n", s.Prior, s.Carried, s.Last)
	}
	b = appendLines(b, "accounts", len(w.Accounts), func(b []byte, i int) []byte {
		a := &w.Accounts[i]
		r := &a.Record
		return fmt.Appendf(b, "{\"slot\": %d, \"address\": \"%s\", \"next\": \"%s\", \"balance\": \"%s\", \"nonce\": %d, \"next_leaf\": %d, \"tier\": %d, \"key\": \"%s\"}",
			a.Slot, r.Address, r.Next, r.Balance, r.Nonce, r.NextLeaf, r.Tier, r.Key)
	})
	b = fmt.Appendf(b, ",\n  \"free\": %d,\n", w.Free)
	b = appendLines(b, "siblings", len(w.Siblings), func(b []byte, i int) []byte {
		return fmt.Appendf(b, "\"%s\"", w.Siblings[i])
	})
	b = appendLines(append(b, ",\n"...), "transactions", len(w.Transfers), func(b []byte, i int) []byte {
		t := &w.Transfers[i]
		b = fmt.Appendf(b, "{\"from\": \"%s\", \"to\": \"%s\", \"key\": \"%s\", \"amount\": \"%s\", \"fee\": %d, \"nonce\": %d, \"tier\": %d, \"signer\": \"%s\", \"signature\": ",
			t.From, t.To, t.Key, t.Amount, t.Fee, t.Nonce, t.Tier, t.Signer)
		return append(witness.AppendSignatureJSON(b, &t.Signature), '}')
	})
	return append(b, "\n}\n"...)
}

// appendLines appends a key with an array of n elements, each on a line.
func appendLines(b []byte, key string, n int, element func(b []byte, i int) []byte) []byte {
	b = fmt.Appendf(b, "  \"%s\": [", key)
	for i := range n {
		if i > 0 {
			b = append(b, ',')
		}
		b = element(append(b, "\n    "...), i)
	}
	if n > 0 {
		b = append(b, "\n  "...)
	}
	return append(b, ']')
}

// DecodeJSON reads a witness in JSON. Keys may stand in any order; each must stand
// exactly once, spelt exactly, and no other may.
func (f *Family) DecodeJSON(data []byte) (*Witness, error) {
	return changeable(f.decodeJSON(data, nil))
}

func (f *Family) decodeJSON(data []byte, loop gadget.Loop) (*Witness, error) {
	w := &Witness{Family: f}
	err := witness.ReadJSON(data, MaxJSONBytes, ErrWitness, func(r *witness.JSON) []witness.Field {
		fields := []witness.Field{
			r.Format(f.Format),
			r.String("variant", &w.Variant),
			witness.Uint(r, "chain", &w.Chain),
			list(r, "accounts", maxAccounts, &w.Accounts, readAccount),
			witness.Uint(r, "free", &w.Free),
			list(r, "siblings", maxSiblings, &w.Siblings, (*witness.JSON).DigestAt),
			list(r, "transactions", maxTransactions, &w.Transfers, readTransfer),
		}
		if f.Block {
			fields = append(fields, witness.Uint(r, "height", &w.Height), r.Digest("proposer", &w.Proposer))
			fields = append(fields, r.Optional(witness.Field{Key: "segment", Read: func(path string) error {
				s := &Segment{}
				w.Segment = s
				return r.Object(path, []witness.Field{r.Digest("prior", &s.Prior), amount(r, "carried", &s.Carried), r.Bool("last", &s.Last)})
			}}))
		}
		return fields
	})
	if err != nil {
		return nil, err
	}
	return w.checked(loop)
}

// list is a field with an array of at most limit elements.
func list[T any](r *witness.JSON, key string, limit int, all *[]T, read func(r *witness.JSON, path string, v *T) error) witness.Field {
	return witness.Field{Key: key, Read: func(path string) error {
		return r.Array(path, limit, func(path string) error {
			var v T
			err := read(r, path, &v)
			*all = append(*all, v)
			return err
		})
	}}
}

func readAccount(r *witness.JSON, path string, a *Account) error {
	return r.Object(path, []witness.Field{
		witness.Uint(r, "slot", &a.Slot),
		r.Digest("address", &a.Record.Address),
		r.Digest("next", &a.Record.Next),
		amount(r, "balance", &a.Record.Balance),
		witness.Uint(r, "nonce", &a.Record.Nonce),
		witness.Uint(r, "next_leaf", &a.Record.NextLeaf),
		witness.Uint(r, "tier", &a.Record.Tier),
		r.Digest("key", &a.Record.Key),
	})
}

func readTransfer(r *witness.JSON, path string, t *Transfer) error {
	return r.Object(path, []witness.Field{
		r.Digest("from", &t.From),
		r.Digest("to", &t.To),
		r.Digest("key", &t.Key),
		amount(r, "amount", &t.Amount),
		witness.Uint(r, "fee", &t.Fee),
		witness.Uint(r, "nonce", &t.Nonce),
		witness.Uint(r, "tier", &t.Tier),
		r.Digest("signer", &t.Signer),
		r.Signature("signature", &t.Signature),
	})
}

// amount is a field with an amount, as text: JSON's readers keep 53 bits of a number.
func amount(r *witness.JSON, key string, v *gadget.U128) witness.Field {
	return witness.Field{Key: key, Read: func(path string) error {
		var s string
		if err := r.String(key, &s).Read(path); err != nil {
			return err
		}
		var err error
		if *v, err = gadget.ParseU128(s); err != nil {
			return r.Bad("%s: %v", path, err)
		}
		return nil
	}}
}
