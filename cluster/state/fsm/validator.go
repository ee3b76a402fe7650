package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// The built-in circuits serve a blockchain. Each validator of that chain has a signing key, and a key for a verifiable
// random function (VRF), which is identified by its root. This file is the replicated register of those keys. A validator
// replaces its keys with RegisterValidator, and RevokeVRFRoot invalidates a registration at once. Validators are
// unrelated to Raft's voters, and the epochs in this file are the chain's.
//
// The rules for a registration depend on the log version, which is the version of the commands' rules that the cluster
// has enabled. Earlier rules remain in the code, so that an old log replays to the same state:
//
//	log version                key of another validator  own key or root, if still recorded
//	1                          accepted                  accepted
//	from signingLeavesVersion  refused                   accepted, but the key's spent leaves stay spent
//	from unusedKeysVersion     refused                   refused
//
// Reuse matters because a signing key is a Merkle tree of one-time keys, its leaves, and no leaf may sign twice
// (signingleaf.go).

// Validator is a validator of the blockchain, with the keys that it has registered.
type Validator struct {
	ID            ValidatorID
	Registrations []Registration // in order of epoch; never empty, and only the latest maxRegistrations
}

// Registration is a signing key and a VRF root that a validator registered in an epoch. It becomes active
// ActivationDelayEpochs later, so that the root is fixed before the randomness of the epochs that use it is known. It
// stays active until a later registration becomes active. For example, of registrations in epochs 3 and 7, the first is
// active in epochs 5 to 8, and the second from epoch 9 on.
type Registration struct {
	Epoch     uint64
	PublicKey []byte // of the signing key
	VRFRoot   Digest
	Revoked   bool
	Reason    string // why it was revoked
	AtMS      int64  // when it was registered; 0 if that was under log version 1
	NextLeaf  uint32 // the first leaf of the key that no signer has spent with SpendLeaf
}

// ActivationDelayEpochs is the number of epochs after which a registration becomes active.
const ActivationDelayEpochs = 2

// ActiveRegistration returns the registration that is active in an epoch. The second result is false if there is no
// such registration, or if it is revoked. An earlier registration never replaces a revoked registration.
func (v *Validator) ActiveRegistration(epoch uint64) (Registration, bool) {
	for i := len(v.Registrations) - 1; i >= 0; i-- {
		if r := v.Registrations[i]; r.Epoch <= epoch && epoch-r.Epoch >= ActivationDelayEpochs {
			r.PublicKey = slices.Clone(r.PublicKey)
			return r, !r.Revoked
		}
	}
	return Registration{}, false
}

func (v *Validator) clone() *Validator {
	c := Validator{ID: v.ID, Registrations: slices.Clone(v.Registrations)}
	for i := range c.Registrations {
		c.Registrations[i].PublicKey = slices.Clone(c.Registrations[i].PublicKey)
	}
	return &c
}

// serialize writes or reads the fields of log version 1. Snapshot.serializeValidators adds AtMS and NextLeaf.
func (v *Validator) serialize(w *wire.Coder) {
	w.Fixed(v.ID[:], "validator")
	wire.List(w, &v.Registrations, maxRegistrations, "registrations", func(r *Registration) {
		w.U64(&r.Epoch, "epoch")
		w.Bytes(&r.PublicKey, maxPublicKeyBytes, "public key")
		w.Fixed(r.VRFRoot[:], "vrf root")
		w.Bool(&r.Revoked, "revoked")
		w.Text(&r.Reason, maxReasonBytes, "reason")
	})
}

// RegisterValidator registers a validator's signing key and VRF root in an epoch, which must be later than that of its
// previous registration. Repeating the latest registration changes nothing.
type RegisterValidator struct {
	Header
	ID        ValidatorID
	PublicKey []byte
	VRFRoot   Digest
	Epoch     uint64
}

func (*RegisterValidator) kind() kind { return kindRegisterValidator }

func (c *RegisterValidator) serialize(w *wire.Coder) {
	w.Fixed(c.ID[:], "validator")
	w.Bytes(&c.PublicKey, maxPublicKeyBytes, "public key")
	w.Fixed(c.VRFRoot[:], "vrf root")
	w.U64(&c.Epoch, "epoch")
}

func (c *RegisterValidator) apply(t *transition) *fault.Error {
	next := &Validator{ID: c.ID}
	if v := t.validators[c.ID]; v != nil {
		next.Registrations = slices.Clone(v.Registrations)
		last := v.Registrations[len(v.Registrations)-1]
		switch {
		case c.matches(last):
			return nil
		case c.Epoch <= last.Epoch:
			return fault.New(fault.CodeField, "epoch %d: validator %s already registered a VRF root in epoch %d", c.Epoch, c.ID, last.Epoch)
		}
	} else if len(t.validators) >= t.validatorLimit() {
		return fault.New(fault.CodeTooBig, "the limit of %d validators is reached", t.validatorLimit())
	}
	if len(c.PublicKey) == 0 {
		return fault.New(fault.CodeField, "public key: must not be empty")
	}
	if t.logVersion() >= unusedKeysVersion {
		if err := c.checkUnused(next.Registrations); err != nil {
			return err
		}
	}
	r := Registration{Epoch: c.Epoch, PublicKey: bytes.Clone(c.PublicKey), VRFRoot: c.VRFRoot}
	if t.logVersion() >= signingLeavesVersion {
		if other := t.validatorWithKey(c.PublicKey); other != nil && other.ID != c.ID {
			return fault.New(fault.CodeField, "public key: validator %s has registered this key and may have used its leaves: move the folder 'validator' away and rotate again", other.ID)
		}
		r.AtMS = t.nowMS
		// A key that is registered again inherits its spent leaves. From unusedKeysVersion on, checkUnused has already
		// refused such a key.
		for _, old := range next.Registrations {
			if bytes.Equal(old.PublicKey, c.PublicKey) {
				r.NextLeaf = max(r.NextLeaf, old.NextLeaf)
			}
		}
	}
	next.Registrations = append(next.Registrations, r)
	if extra := len(next.Registrations) - maxRegistrations; extra > 0 {
		next.Registrations = next.Registrations[extra:]
	}
	t.validators[c.ID] = next
	t.emit(Event{Kind: ValidatorsChanged})
	return nil
}

func (s *State) validatorLimit() int {
	if s.LogVersion() >= FetchesVersion {
		return maxNewValidators
	}
	return maxValidators
}

// validatorWithKey returns the validator that has registered a key, or nil. Log version 1 let several validators
// register the same key. The validator with the lowest ID is then returned, so that the result does not depend on the
// map's order.
func (s *State) validatorWithKey(publicKey []byte) (holder *Validator) {
	for _, v := range s.validators {
		hasKey := slices.ContainsFunc(v.Registrations, func(r Registration) bool { return bytes.Equal(r.PublicKey, publicKey) })
		if hasKey && (holder == nil || bytes.Compare(v.ID[:], holder.ID[:]) < 0) {
			holder = v
		}
	}
	return holder
}

// RevokeVRFRoot revokes a validator's existing registrations of a VRF root immediately.
type RevokeVRFRoot struct {
	Header
	ID      ValidatorID
	VRFRoot Digest
	Reason  string
}

func (*RevokeVRFRoot) kind() kind { return kindRevokeVRFRoot }

func (c *RevokeVRFRoot) serialize(w *wire.Coder) {
	w.Fixed(c.ID[:], "validator")
	w.Fixed(c.VRFRoot[:], "vrf root")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *RevokeVRFRoot) apply(t *transition) *fault.Error {
	v := t.validators[c.ID]
	if v == nil {
		return fault.New(fault.CodeNoEntry, "validator %s is not registered", c.ID)
	}
	next := &Validator{ID: v.ID, Registrations: slices.Clone(v.Registrations)}
	found, changed := false, false
	for i := range next.Registrations {
		if r := &next.Registrations[i]; r.VRFRoot == c.VRFRoot {
			found = true
			if !r.Revoked {
				r.Revoked, r.Reason, changed = true, c.Reason, true
			}
		}
	}
	if !found {
		return fault.New(fault.CodeNoEntry, "validator %s has not registered this VRF root", c.ID)
	}
	if changed {
		t.validators[c.ID] = next
		t.emit(Event{Kind: ValidatorsChanged})
	}
	return nil
}
