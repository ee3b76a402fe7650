package fsm

import (
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// This file has the state and the commands that support the recovery of a cluster from a backup.

// maxRoots bounds the recorded root keys. A cluster has several after its root certificate was replaced.
const maxRoots = 8

// recoveryInfo holds the root keys that a recovery from a backup checks, and the time of the last recovery. A recovery
// rebuilds a cluster that has lost every voter; see State.Recover.
type recoveryInfo struct {
	roots       []RootKey // empty until the first backup under log version 4 or later
	recoveredMS int64     // 0 if the cluster was never recovered
}

// RootKey is the Ed25519 public key of a root certificate.
type RootKey = [32]byte

func serializeRoots(w *wire.Coder, roots *[]RootKey) {
	wire.List(w, roots, maxRoots, "roots", func(k *RootKey) { w.Fixed(k[:], "root key") })
}

func (o *recoveryInfo) serialize(w *wire.Coder) {
	serializeRoots(w, &o.roots)
	w.Millis(&o.recoveredMS, "recovered at")
}

// Roots returns the keys of the cluster's root certificates, as recorded for the latest backup.
func (s *State) Roots() []RootKey { return slices.Clone(s.recovery.roots) }

// RecoveredMS returns the Unix time in milliseconds at which the cluster was last recovered from a backup, or 0 if it
// never was.
func (s *State) RecoveredMS() int64 { return s.recovery.recoveredMS }

// RecordRoots records the keys of the cluster's root certificates. The leader proposes it before a
// backup if they have changed, so that a recovery can refuse the root of another cluster with the same name.
type RecordRoots struct {
	Header
	Roots []RootKey
}

func (*RecordRoots) kind() kind { return kindRecordRoots }

func (c *RecordRoots) serialize(w *wire.Coder) { serializeRoots(w, &c.Roots) }

func (c *RecordRoots) apply(t *transition) *fault.Error {
	if len(c.Roots) == 0 {
		return fault.New(fault.CodeField, "roots: must not be empty")
	}
	t.recovery.roots = slices.Clone(c.Roots)
	return nil
}

// RevokeStranger revokes the certificates of a node that is not a member, such as a node that joined after the backup
// from which the cluster was recovered.
type RevokeStranger struct {
	Header
	NodeID NodeID
}

func (*RevokeStranger) kind() kind { return kindRevokeStranger }

func (c *RevokeStranger) serialize(w *wire.Coder) { w.Fixed(c.NodeID[:], "node") }

func (c *RevokeStranger) apply(t *transition) *fault.Error {
	switch {
	case t.revoked[c.NodeID] != nil:
		return nil
	// The proposer found no such member, so the node has joined since then and needs an ordinary removal.
	case t.members[c.NodeID] != nil || slices.Contains(t.voters, c.NodeID):
		return fault.New(fault.CodeField, "node %s has just become a member: run the removal again", c.NodeID)
	case len(t.revoked) >= maxRevoked:
		return fault.New(fault.CodeTooBig, "the limit of %d removed nodes is reached", maxRevoked)
	}
	t.revoked[c.NodeID] = &Revocation{ID: c.NodeID, Name: "unknown-" + c.NodeID.String()[:16], By: t.actor, AtMS: t.nowMS}
	t.dropOrphanedTokens()
	t.result.TrustChanged = true
	t.emit(Event{Kind: MembersChanged})
	return nil
}
