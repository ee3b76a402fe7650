package fsm

import (
	"cmp"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file records the proving and verifying keys of the built-in circuits. A family is a group of circuits for one
// kind of statement, and each variant (VariantID) of a family has its own keys. The state holds only digests and sizes.
// The keys themselves are stored elsewhere, as blobs. Registered (user-defined) circuits have no such keys.
//
// A family's keys belong to numbered epochs. RotateKeys begins the next epoch, and gives the existing keys a grace
// period, during which new jobs may still use them. PutKey then records each variant's key for the new epoch.

// Family is the record of a circuit family. While a family is frozen, the cluster accepts none of its jobs and releases
// none of its proofs to tenants.
type Family struct {
	Name      string
	Epoch     uint64 // the current epoch, counted from 1
	RotatedMS int64  // 0 before the first rotation
	Frozen    bool
	Reason    string // why the family is frozen; empty if it is not
	FrozenMS  int64  // when the family was frozen; 0 if it is not
}

// Key describes the proving key and the verifying key of a variant in one epoch.
type Key struct {
	VariantID
	Epoch          uint64
	Fingerprint    Digest // identifies the verifying key; a job names its key by this value
	VerifyingBlob  Digest
	VerifyingBytes uint64
	ProvingBlob    Digest
	ProvingBytes   uint64
	Build          string // the software build that derived the key
	PutMS          int64  // when the key was recorded
	GraceUntilMS   int64  // 0 in the current epoch; otherwise the end of the grace period
}

func (f *Family) serialize(w *wire.Coder) {
	w.Text(&f.Name, maxNameBytes, "family")
	w.U64(&f.Epoch, "epoch")
	w.Millis(&f.RotatedMS, "rotated")
	w.Bool(&f.Frozen, "frozen")
	w.Text(&f.Reason, maxReasonBytes, "reason")
	w.Millis(&f.FrozenMS, "frozen at")
}

func (k *Key) serialize(w *wire.Coder) {
	k.VariantID.serialize(w)
	w.U64(&k.Epoch, "epoch")
	w.Fixed(k.Fingerprint[:], "fingerprint")
	w.Fixed(k.VerifyingBlob[:], "verifying blob")
	w.U64(&k.VerifyingBytes, "verifying bytes")
	w.Fixed(k.ProvingBlob[:], "proving blob")
	w.U64(&k.ProvingBytes, "proving bytes")
	w.Text(&k.Build, maxBuildBytes, "build")
	w.Millis(&k.PutMS, "put")
	w.Millis(&k.GraceUntilMS, "grace until")
}

// PutKey records a variant's key in the family's current epoch. The first PutKey of an epoch wins. Key derivation is
// deterministic, so a later PutKey with another fingerprint, or with other blobs from the same build, is refused.
type PutKey struct {
	Header
	VariantID
	Fingerprint    Digest
	VerifyingBlob  Digest
	VerifyingBytes uint64
	ProvingBlob    Digest
	ProvingBytes   uint64
	Build          string
}

func (*PutKey) kind() kind { return kindPutKey }

func (c *PutKey) serialize(w *wire.Coder) {
	c.VariantID.serialize(w)
	w.Fixed(c.Fingerprint[:], "fingerprint")
	w.Fixed(c.VerifyingBlob[:], "verifying blob")
	w.U64(&c.VerifyingBytes, "verifying bytes")
	w.Fixed(c.ProvingBlob[:], "proving blob")
	w.U64(&c.ProvingBytes, "proving bytes")
	w.Text(&c.Build, maxBuildBytes, "build")
}

func (c *PutKey) apply(t *transition) *fault.Error {
	if c.Family == "" || c.Variant == "" || c.Profile == "" || c.Hash == "" {
		return fault.New(fault.CodeField, "key %s: family, variant, profile and hash must not be empty", c.VariantID)
	}
	if t.isRegistered(c.VariantID) {
		return fault.New(fault.CodeField, "key %s: registered circuits have no keys of a family", c.VariantID)
	}
	f := t.families[c.Family]
	if f == nil && len(t.families) >= maxFamilies {
		return fault.New(fault.CodeTooBig, "the limit of %d families is reached", maxFamilies)
	}
	list := t.keys[c.VariantID]
	if len(list) == 0 && len(t.keys) >= maxVariants {
		return fault.New(fault.CodeTooBig, "the limit of %d variants is reached", maxVariants)
	}
	epoch := uint64(1)
	if f != nil {
		epoch = f.Epoch
	}
	if k := newestKey(list); k != nil && k.Epoch == epoch {
		return c.checkAgreesWith(k)
	}
	// Keys whose grace period is over are dropped, so that they do not count against maxEpochs. Log version 1 kept them,
	// and its entries must still replay with the same result.
	if t.logVersion() >= keyEpochsVersion {
		list = slices.DeleteFunc(slices.Clone(list), t.isGraceOver)
	}
	if len(list) >= maxEpochs {
		return fault.New(fault.CodeTooBig, "key %s: %d epochs are still in use", c.VariantID, len(list))
	}
	if f == nil {
		t.families[c.Family] = &Family{Name: c.Family, Epoch: epoch}
	}
	k := &Key{
		VariantID:      c.VariantID,
		Epoch:          epoch,
		Fingerprint:    c.Fingerprint,
		VerifyingBlob:  c.VerifyingBlob,
		VerifyingBytes: c.VerifyingBytes,
		ProvingBlob:    c.ProvingBlob,
		ProvingBytes:   c.ProvingBytes,
		Build:          c.Build,
		PutMS:          t.nowMS,
	}
	t.keys[c.VariantID] = append(slices.Clone(list), k)
	t.emit(Event{Kind: KeysChanged})
	return nil
}

// checkAgreesWith compares c with k, the key that the variant already has in the current epoch. Every build must derive
// the same fingerprint. The blobs are compared only if the build is the same too.
func (c *PutKey) checkAgreesWith(k *Key) *fault.Error {
	sameBlobs := k.VerifyingBlob == c.VerifyingBlob && k.ProvingBlob == c.ProvingBlob
	sameBuildDisagrees := k.Build == c.Build && !sameBlobs
	if k.Fingerprint != c.Fingerprint || sameBuildDisagrees {
		return fault.New(fault.CodeKeyChanged, "key %s of epoch %d was derived by build %q as %s", c.VariantID, k.Epoch, k.Build, k.Fingerprint)
	}
	return nil
}

// RotateKeys begins the next epoch of a family's keys. New jobs may use the keys of earlier epochs until their grace
// period ends.
type RotateKeys struct {
	Header
	Family       string
	Epoch        uint64 // the new epoch, which must be the current epoch plus 1
	GraceUntilMS int64  // the end of the grace period for the keys that were current
}

func (*RotateKeys) kind() kind { return kindRotateKeys }

func (c *RotateKeys) serialize(w *wire.Coder) {
	w.Text(&c.Family, maxNameBytes, "family")
	w.U64(&c.Epoch, "epoch")
	w.Millis(&c.GraceUntilMS, "grace until")
}

func (c *RotateKeys) apply(t *transition) *fault.Error {
	f := t.families[c.Family]
	switch {
	case f == nil, t.isRegistered(VariantID{Family: c.Family}):
		return fault.New(fault.CodeNoEntry, "family %q has no keys", c.Family)
	case f.Epoch == c.Epoch && f.RotatedMS > 0: // the command is a repeat
		return nil
	case f.Epoch+1 != c.Epoch:
		return fault.New(fault.CodeKeyEpoch, "family %s is in epoch %d, so the next epoch cannot be %d", c.Family, f.Epoch, c.Epoch)
	}
	next := *f
	next.Epoch, next.RotatedMS = c.Epoch, max(1, t.nowMS) // 0 would mean that there has been no rotation
	t.families[c.Family] = &next
	until := max(1, c.GraceUntilMS) // 0 would mean that the key is current
	for id, list := range t.keys {  // map order does not matter, because the variants are independent
		if id.Family != c.Family {
			continue
		}
		list = slices.Clone(list)
		for i, k := range list {
			wasCurrent := k.GraceUntilMS == 0
			// An older key must not remain usable for longer than the key that this rotation replaces.
			shortensGrace := k.GraceUntilMS > until && t.logVersion() >= keyEpochsVersion
			if wasCurrent || shortensGrace {
				former := *k
				former.GraceUntilMS = until
				list[i] = &former
			}
		}
		t.keys[id] = list
	}
	t.emit(Event{Kind: KeysChanged})
	return nil
}

// FreezeFamily makes the cluster refuse submissions and releases of a family's jobs, with immediate effect. The family
// need not have keys yet. A family that is already frozen keeps its first reason.
type FreezeFamily struct {
	Header
	Family string
	Reason string
}

func (*FreezeFamily) kind() kind { return kindFreezeFamily }

func (c *FreezeFamily) serialize(w *wire.Coder) {
	w.Text(&c.Family, maxNameBytes, "family")
	w.Text(&c.Reason, maxReasonBytes, "reason")
}

func (c *FreezeFamily) apply(t *transition) *fault.Error {
	next := Family{Name: c.Family, Epoch: 1}
	if f := t.families[c.Family]; f != nil {
		next = *f
	} else if c.Family == "" {
		return fault.New(fault.CodeField, "family: must not be empty")
	} else if len(t.families) >= maxFamilies {
		return fault.New(fault.CodeTooBig, "the limit of %d families is reached", maxFamilies)
	}
	if next.Frozen {
		return nil
	}
	next.Frozen, next.Reason, next.FrozenMS = true, c.Reason, t.nowMS
	t.families[c.Family] = &next
	t.emit(Event{Kind: KeysChanged})
	return nil
}

// UnfreezeFamily ends the freeze of a family.
type UnfreezeFamily struct {
	Header
	Family string
}

func (*UnfreezeFamily) kind() kind { return kindUnfreezeFamily }

func (c *UnfreezeFamily) serialize(w *wire.Coder) { w.Text(&c.Family, maxNameBytes, "family") }

func (c *UnfreezeFamily) apply(t *transition) *fault.Error {
	f := t.families[c.Family]
	if f == nil {
		return fault.New(fault.CodeNoEntry, "family %q is not known to the cluster", c.Family)
	}
	if !f.Frozen {
		return nil
	}
	next := *f
	next.Frozen, next.Reason, next.FrozenMS = false, "", 0
	t.families[c.Family] = &next
	t.emit(Event{Kind: KeysChanged})
	return nil
}

func compareVariants(a, b VariantID) int {
	return cmp.Or(cmp.Compare(a.Family, b.Family), cmp.Compare(a.Variant, b.Variant),
		cmp.Compare(a.Profile, b.Profile), cmp.Compare(a.Hash, b.Hash))
}

func compareKeys(a, b *Key) int {
	return cmp.Or(compareVariants(a.VariantID, b.VariantID), cmp.Compare(a.Epoch, b.Epoch))
}

func newestKey(list []*Key) *Key {
	if len(list) == 0 {
		return nil
	}
	return list[len(list)-1]
}

func (s *State) checkNotFrozen(family string) *fault.Error {
	if f := s.families[family]; f != nil && f.Frozen {
		return fault.New(fault.CodeFrozen, "family %s is frozen: %s", family, f.Reason)
	}
	return nil
}

// isGraceOver reports whether a key belongs to an earlier epoch whose grace period has ended.
func (s *State) isGraceOver(k *Key) bool {
	return k.GraceUntilMS != 0 && k.GraceUntilMS <= s.nowMS
}

// checkKeyCurrent returns an error unless new jobs may use the key with that fingerprint: the key must be current or in
// its grace period. If the state has no key of the variant yet, every fingerprint is allowed.
func (s *State) checkKeyCurrent(id VariantID, fingerprint Digest) *fault.Error {
	list, known := s.keys[id]
	if !known {
		return nil
	}
	for _, k := range list {
		if k.Fingerprint == fingerprint && !s.isGraceOver(k) {
			return nil
		}
	}
	return fault.New(fault.CodeKeyEpoch, "key %s of %s is not current", fingerprint, id)
}
