package fsm

import (
	"bytes"
	"crypto/ed25519"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Member is the record of a node or a user that has joined the cluster and has not been removed.
type Member struct {
	ID             NodeID
	Name           string // unique among the members
	Role           Role
	Tenant         string // set exactly if Role is RoleValidator, the role of a user who submits jobs
	PublicKey      []byte // a DER-encoded SubjectPublicKeyInfo (SPKI)
	APIAddress     string
	GossipAddress  string
	Version        string // the version of the member's software
	JoinedMS       int64
	Draining       bool   // the node gets no new work
	CommandVersion uint32 // the newest log version that the node supports; 0 until it announces one
	AuditSequence  uint64 // the record of the node's audit log that was anchored last (see AuditAnchor)
	AuditHead      Digest // the hash of that record
	AuditMS        int64  // when that record was anchored
	Pool           string // the pool of a worker that joined with a pool token (pool.go); from log version 4 on
	Operator       NodeID // the operator whose key is in a voter's data directory, or zero; from log version 8 on
}

// Revocation records that a member was removed permanently. Its ID can never join again.
type Revocation struct {
	ID   NodeID
	Name string
	By   string
	AtMS int64
}

// spkiPrefix is the start of the SPKI of every Ed25519 key (RFC 8410).
var spkiPrefix = []byte{0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00}

// SPKI returns the DER-encoded SubjectPublicKeyInfo of a key. NodeIDOf derives a member's ID from this encoding.
func SPKI(key ed25519.PublicKey) []byte { return append(bytes.Clone(spkiPrefix), key...) }

// ed25519Key extracts the raw key from an SPKI. ok is false if the SPKI is not that of an Ed25519 key.
func ed25519Key(spki []byte) (key [32]byte, ok bool) {
	raw, ok := bytes.CutPrefix(spki, spkiPrefix)
	if !ok || len(raw) != len(key) {
		return key, false
	}
	return [32]byte(raw), true
}

func (m *Member) clone() *Member {
	c := *m
	c.PublicKey = bytes.Clone(m.PublicKey)
	return &c
}

// equal reports whether all fields are equal. It compares Pool and Operator separately, because serialize omits them:
// it writes the fields that every log version has.
func (m *Member) equal(o *Member) bool {
	a, b := wire.NewWriter(), wire.NewWriter()
	m.serialize(a)
	o.serialize(b)
	return bytes.Equal(a.Written(), b.Written()) && m.Pool == o.Pool && m.Operator == o.Operator
}

func (m *Member) serialize(w *wire.Coder) {
	w.Fixed(m.ID[:], "node")
	w.Text(&m.Name, maxNameBytes, "name")
	wire.Enum(w, &m.Role, RoleVoter, RoleAuditor, "role")
	w.Text(&m.Tenant, maxNameBytes, "tenant")
	w.Bytes(&m.PublicKey, maxSPKIBytes, "public key")
	w.Text(&m.APIAddress, maxAddressBytes, "api address")
	w.Text(&m.GossipAddress, maxAddressBytes, "gossip address")
	w.Text(&m.Version, maxBuildBytes, "version")
	w.Millis(&m.JoinedMS, "joined")
	w.Bool(&m.Draining, "draining")
	w.U32(&m.CommandVersion, "command version")
	w.U64(&m.AuditSequence, "audit sequence")
	w.Fixed(m.AuditHead[:], "audit head")
	w.Millis(&m.AuditMS, "audit time")
}

func (r *Revocation) serialize(w *wire.Coder) {
	w.Fixed(r.ID[:], "node")
	w.Text(&r.Name, maxNameBytes, "name")
	w.Text(&r.By, maxActorBytes, "by")
	w.Millis(&r.AtMS, "at")
}

// PutMember adds a member or updates its record. NodeID must be the digest of PublicKey. Otherwise a leader could give
// a voter another key, and forge the receipts with which that voter attests that it has verified proofs. Log version 1
// checks this only for a new member.
type PutMember struct {
	Header
	NodeID        NodeID
	Name          string
	Role          Role
	Tenant        string
	PublicKey     []byte // SPKI, DER
	APIAddress    string
	GossipAddress string
	Version       string
}

func (*PutMember) kind() kind { return kindPutMember }

func (c *PutMember) serialize(w *wire.Coder) {
	w.Fixed(c.NodeID[:], "node")
	w.Text(&c.Name, maxNameBytes, "name")
	wire.Enum(w, &c.Role, RoleVoter, RoleAuditor, "role")
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Bytes(&c.PublicKey, maxSPKIBytes, "public key")
	w.Text(&c.APIAddress, maxAddressBytes, "api address")
	w.Text(&c.GossipAddress, maxAddressBytes, "gossip address")
	w.Text(&c.Version, maxBuildBytes, "version")
}

func (c *PutMember) apply(t *transition) *fault.Error { return t.putMember(c, "") }

// putMember applies a PutMember. A new member joins the given pool, or no pool if pool is empty. An existing member
// stays in its pool.
func (t *transition) putMember(c *PutMember, pool string) *fault.Error {
	if t.revoked[c.NodeID] != nil {
		return fault.New(fault.CodeRevoked, "node %s is not a member", c.NodeID)
	}
	old := t.members[c.NodeID]
	if err := t.checkPutMember(c, old); err != nil {
		return err
	}
	next := &Member{JoinedMS: t.nowMS, Pool: pool}
	if old != nil {
		*next = *old
	}
	next.ID, next.Name, next.Role, next.Tenant = c.NodeID, c.Name, c.Role, c.Tenant
	next.PublicKey = bytes.Clone(c.PublicKey)
	next.APIAddress, next.GossipAddress, next.Version = c.APIAddress, c.GossipAddress, c.Version
	t.result.TrustChanged = old == nil || old.Role != next.Role || old.Tenant != next.Tenant
	if old == nil || !next.equal(old) {
		t.members[c.NodeID] = next
		t.emit(Event{Kind: MembersChanged})
	}
	return nil
}

// checkPutMember checks the fields of c against the members. old is the node's present record, or nil if it is new.
func (t *transition) checkPutMember(c *PutMember, old *Member) *fault.Error {
	_, isEd25519 := ed25519Key(c.PublicKey)
	keyMustMatchID := old == nil || t.logVersion() >= nodeIDCheckVersion
	changesRole := old != nil && old.Role != c.Role
	switch {
	case c.Name == "":
		return fault.New(fault.CodeField, "name: must not be empty")
	case (c.Role == RoleValidator) != (c.Tenant != ""):
		return fault.New(fault.CodeField, "tenant: required for a validator, and not allowed for other roles")
	case c.Role == RoleVoter && !isEd25519:
		return fault.New(fault.CodeField, "public key: a voter needs an Ed25519 key")
	case keyMustMatchID && NodeIDOf(c.PublicKey) != c.NodeID:
		return fault.New(fault.CodeField, "public key: does not match the ID of node %s", c.NodeID)
	case changesRole && t.logVersion() >= fixedRolesVersion:
		return fault.New(fault.CodeNameTaken, "the key belongs to the member %s, which is a %s", old.Name, old.Role)
	case old == nil && !t.HasCapacityFor(c.Role):
		return fault.New(fault.CodeTooBig, "the limit of %d members is reached: remove some members", maxMembers)
	}
	for id, m := range t.members { // map order does not matter, because at most one member has the name
		if m.Name == c.Name && id != c.NodeID {
			return fault.New(fault.CodeNameTaken, "the name %q is already used by node %s", c.Name, id)
		}
	}
	return nil
}

// UpdateMember is a PutMember that never adds a member. The leader may remove a pool worker (RetireWorkers) while a
// change of the worker's address is in flight, and that change must not add the worker again.
type UpdateMember struct{ PutMember }

func (*UpdateMember) kind() kind { return kindUpdateMember }

func (c *UpdateMember) apply(t *transition) *fault.Error {
	if t.members[c.NodeID] == nil {
		return nil
	}
	return t.putMember(&c.PutMember, "")
}

// HasCapacityFor reports whether one more member of a role fits. From log version 4 on, workers are counted separately
// from the other members, so that a large number of workers cannot prevent a voter or a user from joining.
func (s *State) HasCapacityFor(role Role) bool {
	if s.LogVersion() < poolsVersion {
		return len(s.members) < maxMembers
	}
	workers := s.workerCount()
	if role == RoleWorker {
		return workers < MaxWorkers
	}
	return len(s.members)-workers < maxMembers
}

func (s *State) workerCount() (count int) {
	for _, m := range s.members {
		if m.Role == RoleWorker {
			count++
		}
	}
	return count
}

// membersMax returns the limit on the members of all roles together in a log version.
func membersMax(version uint32) int {
	if version < poolsVersion {
		return maxMembers
	}
	return maxMembers + MaxWorkers
}

// RemoveMember removes a member and revokes its ID permanently. From log version 4 on, it also invalidates the join
// tokens that the member created.
type RemoveMember struct {
	Header
	NodeID NodeID
}

func (*RemoveMember) kind() kind { return kindRemoveMember }

func (c *RemoveMember) serialize(w *wire.Coder) { w.Fixed(c.NodeID[:], "node") }

func (c *RemoveMember) apply(t *transition) *fault.Error {
	m := t.members[c.NodeID]
	switch {
	case t.revoked[c.NodeID] != nil:
		return nil
	case m == nil:
		return fault.New(fault.CodeNoMember, "node %s is not a member", c.NodeID)
	case len(t.voters) == 1 && slices.Contains(t.voters, c.NodeID):
		return fault.New(fault.CodeLastVoter, "node %s is the only voter", m.Name)
	case len(t.revoked) >= maxRevoked:
		return fault.New(fault.CodeTooBig, "the limit of %d removed nodes is reached", maxRevoked)
	}
	t.removeMember(m)
	return nil
}

// removeMember removes and revokes a member. The caller must have checked the limit maxRevoked.
func (t *transition) removeMember(m *Member) {
	delete(t.members, m.ID)
	t.dropApprovals(m.ID)
	t.revoked[m.ID] = &Revocation{ID: m.ID, Name: m.Name, By: t.actor, AtMS: t.nowMS}
	t.result.TrustChanged = true
	t.emit(Event{Kind: MembersChanged})
	if t.logVersion() >= orphanedTokensVersion {
		t.dropOrphanedTokens()
	}
	if m.Pool != "" { // The next machine of the pool may get the same name, and must not inherit the quarantine.
		t.forgetQuarantineOf(m.ID)
	}
}

// Drain sets whether a node is draining. A draining node finishes its work, but gets no new work.
type Drain struct {
	Header
	NodeID   NodeID
	Draining bool
}

func (*Drain) kind() kind { return kindDrain }

func (c *Drain) serialize(w *wire.Coder) {
	w.Fixed(c.NodeID[:], "node")
	w.Bool(&c.Draining, "draining")
}

func (c *Drain) apply(t *transition) *fault.Error {
	return t.editMember(c.NodeID, func(m *Member) *fault.Error {
		m.Draining = c.Draining
		return nil
	})
}

// AnnounceVersion records the newest log version that a node supports. Finalise can enable a version only after every
// voter has announced support for it.
type AnnounceVersion struct {
	Header
	NodeID         NodeID
	CommandVersion uint32
}

func (*AnnounceVersion) kind() kind { return kindAnnounceVersion }

func (c *AnnounceVersion) serialize(w *wire.Coder) {
	w.Fixed(c.NodeID[:], "node")
	w.U32(&c.CommandVersion, "command version")
}

func (c *AnnounceVersion) apply(t *transition) *fault.Error {
	return t.editMember(c.NodeID, func(m *Member) *fault.Error {
		m.CommandVersion = c.CommandVersion
		return nil
	})
}

// AuditAnchor records the sequence number and the hash of the latest record in a node's audit log. That log is a hash
// chain, so the node cannot afterwards rewrite the records up to the anchor without detection. An anchor only moves
// forward.
type AuditAnchor struct {
	Header
	NodeID   NodeID
	Sequence uint64
	Head     Digest
}

func (*AuditAnchor) kind() kind { return kindAuditAnchor }

func (c *AuditAnchor) serialize(w *wire.Coder) {
	w.Fixed(c.NodeID[:], "node")
	w.U64(&c.Sequence, "sequence")
	w.Fixed(c.Head[:], "head")
}

func (c *AuditAnchor) apply(t *transition) *fault.Error {
	return t.editMember(c.NodeID, func(m *Member) *fault.Error {
		switch {
		case c.Sequence == m.AuditSequence && c.Head == m.AuditHead:
			return nil
		case c.Sequence <= m.AuditSequence:
			return fault.New(fault.CodeCorrupt, "audit log of %s: record %d is already anchored, with a different hash", m.Name, m.AuditSequence)
		}
		m.AuditSequence, m.AuditHead, m.AuditMS = c.Sequence, c.Head, t.nowMS
		return nil
	})
}

// editMember calls edit on a shallow copy of a member's record. It stores the copy if edit succeeds and has changed it.
func (t *transition) editMember(id NodeID, edit func(*Member) *fault.Error) *fault.Error {
	old := t.members[id]
	if old == nil {
		return fault.New(fault.CodeNoMember, "node %s is not a member", id)
	}
	next := *old
	if err := edit(&next); err != nil {
		return err
	}
	if !next.equal(old) {
		t.members[id] = &next
		t.emit(Event{Kind: MembersChanged})
	}
	return nil
}
