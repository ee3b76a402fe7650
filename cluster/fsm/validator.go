package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/wire"
)

// Validator is a validator of the chain with the roots of its index-based VRF.
type Validator struct {
	ID            ValidatorID
	Registrations []Registration // by epoch, the latest few
}

// Registration is a root that was registered in an epoch. It serves from two epochs
// later until a later one does, so it is fixed before that epoch's randomness is known.
type Registration struct {
	Epoch     uint64
	PublicKey []byte // in the chain's own scheme
	VRFRoot   Digest
	Revoked   bool
	Reason    string
	AtMS      int64  // 0 if it was registered under version 1 of the log
	NextLeaf  uint32 // of the key: the first that has not signed, as far as signers have told
}

// ActivationDelayEpochs is how many epochs after its registration a root serves.
const ActivationDelayEpochs = 2

// ActiveRegistration is the registration that serves in an epoch. A revoked one serves no more, and
// no earlier one takes its place.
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

// RegisterValidator registers a validator's root in an epoch.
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
	} else if len(t.validators) >= maxValidators {
		return fault.New(fault.CodeTooBig, "the limit of %d validators is reached", maxValidators)
	}
	if len(c.PublicKey) == 0 {
		return fault.New(fault.CodeField, "public key: must not be empty")
	}
	if t.logVersion() >= 4 {
		if err := c.checkUnused(next.Registrations); err != nil {
			return err
		}
	}
	r := Registration{Epoch: c.Epoch, PublicKey: bytes.Clone(c.PublicKey), VRFRoot: c.VRFRoot}
	if t.logVersion() >= 2 {
		if other := t.validatorWithKey(c.PublicKey); other != nil && other.ID != c.ID {
			return fault.New(fault.CodeField, "public key: validator %s has registered this key and may have used its leaves: move the folder 'validator' away and rotate again", other.ID)
		}
		r.AtMS = t.nowMS
		for _, old := range next.Registrations {
			if bytes.Equal(old.PublicKey, c.PublicKey) { // its leaves stay spent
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

// validatorWithKey is the validator that has registered a key. Version 1 of the log let several do so:
// then it is the one with the least identifier.
func (s *State) validatorWithKey(publicKey []byte) (holder *Validator) {
	for _, v := range s.validators {
		if slices.ContainsFunc(v.Registrations, func(r Registration) bool { return bytes.Equal(r.PublicKey, publicKey) }) &&
			(holder == nil || bytes.Compare(v.ID[:], holder.ID[:]) < 0) {
			holder = v
		}
	}
	return holder
}

// RevokeVRFRoot ends a root at once, for good.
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
