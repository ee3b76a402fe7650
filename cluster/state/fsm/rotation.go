package fsm

import (
	"bytes"
	"slices"

	"rpp-node/cluster/fault"
)

// Rotation is a request by a validator of the built-in blockchain (see Validator) to register a new signing key and the
// root of a new VRF (verifiable random function). It can also revoke all earlier registrations. A rotation takes
// several commands, which NextStep returns one at a time. Epochs in this file are those of the blockchain.
type Rotation struct {
	// Keys is the command that registers the new keys.
	Keys RegisterValidator
	// RevokeReason, if set, revokes the registrations of earlier epochs. If it is empty, the earlier keys stay active
	// until the new keys become active.
	RevokeReason string
	// NewlyGenerated says that the caller generated the keys for this request. If such keys are already registered, an
	// earlier attempt of this request registered them.
	NewlyGenerated bool
}

// Validate checks a rotation against the state before its first step. The result depends on whether the validator
// already has exactly this registration:
//
//	not registered               valid, unless another registration has the key or the root
//	registered and revoked       refused
//	registered, no RevokeReason  valid, with nothing left to do
//	registered, RevokeReason     valid if NewlyGenerated (a retry, which finishes the revocations), and otherwise refused
func (r *Rotation) Validate(s *State) *fault.Error {
	v := s.validators[r.Keys.ID]
	if v == nil {
		return nil
	}
	at := slices.IndexFunc(v.Registrations, r.Keys.matches)
	switch {
	case at < 0:
		// RegisterValidator makes this check only from log version 4 on. Making it here protects older clusters too.
		return r.Keys.checkUnused(v.Registrations)
	case v.Registrations[at].Revoked:
		return fault.New(fault.CodeField, "public key: the key is revoked and cannot be registered again: rotate with a later epoch")
	case r.RevokeReason != "" && !r.NewlyGenerated:
		// The caller wants to revoke its existing keys, but has offered one of them as the new key. NextStep revokes only
		// earlier epochs, so the rotation would report success and leave that key valid.
		return fault.New(fault.CodeField, "public key: it is already registered, so it is one of the keys to revoke, and nothing was revoked: rotate with epoch %d",
			v.Registrations[len(v.Registrations)-1].Epoch+1)
	}
	return nil
}

// NextStep returns the next command to commit, or nil when the rotation is complete. A rotation
// that was interrupted continues where it stopped.
func (r *Rotation) NextStep(s *State) Command {
	v := s.validators[r.Keys.ID]
	if v == nil || !slices.ContainsFunc(v.Registrations, r.Keys.matches) {
		register := r.Keys
		return &register
	}
	for _, earlier := range v.Registrations {
		if r.RevokeReason != "" && earlier.Epoch < r.Keys.Epoch && !earlier.Revoked {
			return &RevokeVRFRoot{ID: v.ID, VRFRoot: earlier.VRFRoot, Reason: r.RevokeReason}
		}
	}
	return nil
}

// matches reports whether reg is the registration that the command makes.
func (c *RegisterValidator) matches(reg Registration) bool {
	return reg.Epoch == c.Epoch && reg.VRFRoot == c.VRFRoot && bytes.Equal(reg.PublicKey, c.PublicKey)
}

// checkUnused refuses a signing key or a VRF root that one of the registrations already has.
func (c *RegisterValidator) checkUnused(registrations []Registration) *fault.Error {
	for _, reg := range registrations {
		if reg.VRFRoot == c.VRFRoot || bytes.Equal(reg.PublicKey, c.PublicKey) {
			return fault.New(fault.CodeField, "public key or VRF root: it was registered in epoch %d, and a key is registered only once: generate new keys", reg.Epoch)
		}
	}
	return nil
}
