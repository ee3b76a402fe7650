package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// The signing key of a validator of the built-in blockchain (see Validator) is a Merkle tree of one-time keys, called
// leaves. A leaf must never sign twice, so the cluster records the first unspent leaf of each key in
// Registration.NextLeaf.

// maxLeaf is the exclusive upper bound of a leaf's index.
const maxLeaf = 1 << 24

// IsKeyExhausted reports whether a key whose first unspent leaf is next can never sign again. A recovery
// or a restore leaves a key in that state when the cluster cannot know which leaves have signed.
func IsKeyExhausted(next uint32) bool { return next >= maxLeaf }

// withAllLeavesSpent returns a copy of the validator in which every leaf of every key is spent.
func (v *Validator) withAllLeavesSpent() *Validator {
	next := &Validator{ID: v.ID, Registrations: slices.Clone(v.Registrations)}
	for i := range next.Registrations {
		next.Registrations[i].NextLeaf = maxLeaf
	}
	return next
}

// SpendLeaf marks a leaf of a validator's signing key as spent, together with all lower leaves. A signer commits it
// before it signs with the leaf.
//
// A spent leaf is refused even to the signer that spent it, because two signers may hold copies of one key, and only
// one of them may use the leaf. Unlike most commands, SpendLeaf therefore fails when it is repeated.
type SpendLeaf struct {
	Header
	ID        ValidatorID
	PublicKey []byte
	Leaf      uint32
}

func (*SpendLeaf) kind() kind { return kindSpendLeaf }

func (c *SpendLeaf) serialize(w *wire.Coder) {
	w.Fixed(c.ID[:], "validator")
	w.Bytes(&c.PublicKey, maxPublicKeyBytes, "public key")
	w.U32(&c.Leaf, "leaf")
}

func (c *SpendLeaf) apply(t *transition) *fault.Error {
	v := t.validators[c.ID]
	if v == nil {
		return fault.New(fault.CodeNoEntry, "validator %s is not registered", c.ID)
	}
	next := &Validator{ID: v.ID, Registrations: slices.Clone(v.Registrations)}
	found := false
	// The loop does not stop at the first match: it updates every registration of the key.
	for i := range next.Registrations {
		r := &next.Registrations[i]
		switch {
		case !bytes.Equal(r.PublicKey, c.PublicKey):
			continue
		case r.Revoked:
			return fault.New(fault.CodeNoEntry, "the key of validator %s is revoked: %s", c.ID, r.Reason)
		case IsKeyExhausted(r.NextLeaf):
			return fault.New(fault.CodeLeafSpent, "this key was restored from a backup, so all its leaves count as used: run 'rpp-node validator vrf rotate'")
		case c.Leaf < r.NextLeaf:
			return fault.New(fault.CodeLeafSpent, "leaf %d is used; the next unused leaf of this key is %d", c.Leaf, r.NextLeaf)
		case c.Leaf >= maxLeaf:
			return fault.New(fault.CodeField, "leaf %d: must be below %d", c.Leaf, maxLeaf)
		}
		found, r.NextLeaf = true, c.Leaf+1
	}
	if !found {
		return fault.New(fault.CodeNoEntry, "validator %s has not registered this key", c.ID)
	}
	t.validators[c.ID] = next
	t.emit(Event{Kind: ValidatorsChanged})
	return nil
}
