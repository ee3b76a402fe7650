package view

import (
	"slices"
	"sync"
	"sync/atomic"

	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// trustCopy is this node's copy of the trust record.
type trustCopy struct {
	mu sync.Mutex // held while a record is replaced
	// own comes from this node's disk, from its state or from the leader.
	own atomic.Pointer[trust.Record]
	// inUse is own, or a later record that another voter has offered. That voter may have been removed since.
	inUse atomic.Pointer[trust.Record]
	// derived says that inUse comes from this voter's present state.
	derived atomic.Bool
	// stranded says that no voter gives this worker a record.
	stranded atomic.Bool
	// lost says that inUse may be older than a record that this node has had. The node then admits only voters, from
	// which it gets a current record, and it stores nothing.
	lost atomic.Bool

	saving sync.Mutex
	saved  fsm.Digest // guarded by saving
}

func (t *trustCopy) set(r *trust.Record) {
	t.own.Store(r)
	t.inUse.Store(r)
}

// LoadTrust reads the stored record.
func (vw *View) LoadTrust() {
	r, err := trust.Load(vw.Self.Disk, vw.Self.Dir.TrustFile())
	if err != nil {
		vw.Self.Log.Warn("cannot load the trust record; the node admits only voters until it has a new record", "error", err)
	}
	vw.trust.set(r)
	vw.trust.saved = r.Digest()
	vw.trust.lost.Store(err != nil || vw.Machine == nil && r.IsEmpty())
}

// RebuildTrust replaces a voter's missing or damaged record. replay must execute the voter's whole Raft log on the
// machine, including the entries that are not known to be committed. The result then has every removal that the voter
// has ever known, which the state of its snapshot may lack.
func (vw *View) RebuildTrust(replay func(*fsm.Machine) error) {
	if !vw.Trust().IsEmpty() {
		return
	}
	scratch := fsm.NewMachine(vw.Self.Cluster, func(error) {}) // replay returns the error.
	if err := replay(scratch); err != nil {
		vw.Self.Log.Warn("cannot rebuild the trust record from the Raft log; the node admits only voters until it has reached a leader", "error", err)
		vw.trust.lost.Store(true)
		return
	}
	var r *trust.Record
	scratch.View(func(s *fsm.State) { r = trust.Of(s, s.AppliedIndex()) })
	// A new voter gets a record when it joins, so its log can be older than the record that it has lost.
	if r.Lists(identity.Identity{ID: identity.NodeID(vw.Self.ID), Role: identity.Voter}) {
		vw.trust.set(r)
		vw.trust.lost.Store(false)
		vw.SaveTrust()
		vw.Self.Log.Info("rebuilt the trust record from the Raft log", "index", r.Index())
	}
}

// Trust returns this node's trust record.
func (vw *View) Trust() *trust.Record { return vw.trust.inUse.Load() }

// OwnTrust returns the record that this node stores and passes on.
func (vw *View) OwnTrust() *trust.Record { return vw.trust.own.Load() }

// Decide judges the holder of a verified certificate.
func (vw *View) Decide(id identity.Identity) trust.Verdict {
	if vw.trust.lost.Load() && id.Role != identity.Voter {
		return trust.Unknown
	}
	return vw.Trust().Decide(id, id.Role == identity.Voter && vw.ExpectsVoter(id.ID))
}

// Admit returns an error unless Decide admits the holder.
func (vw *View) Admit(id identity.Identity) error { return vw.Decide(id).Err(id) }

// Revoked reports whether a member was removed, as far as this node knows.
func (vw *View) Revoked(id identity.NodeID) bool { return vw.Trust().HasRemoved(id) }

// ExpectsVoter reports whether this node accepts a voter that its record lacks. A voter's log can be ahead of its
// record. A worker whose stored data is from before log version 8 may have been down while all voters were replaced,
// and the certificates of that time name no sponsors.
func (vw *View) ExpectsVoter(id identity.NodeID) bool {
	if r := vw.raft.Load(); r != nil {
		return slices.ContainsFunc(r.Servers(), func(s raft.Server) bool { return s.ID == id.String() })
	}
	finalised := len(vw.Trust().Message().IssuerChain) > 0
	return vw.Machine == nil && vw.Told() == nil && !finalised && vw.trust.stranded.Load()
}

// SetStranded notes whether the latest request for a record has failed on all voters.
func (vw *View) SetStranded(stranded bool) { vw.trust.stranded.Store(stranded) }

// TrustIsDerived reports whether this voter's state has reached its record.
func (vw *View) TrustIsDerived() bool { return vw.trust.derived.Load() && !vw.trust.lost.Load() }

// DeriveTrust takes the record from this voter's state, unless that state is older than the record. If the leader has
// confirmed the state at an index, the state counts whatever index the record claims.
func (vw *View) DeriveTrust(confirmed uint64) {
	t := &vw.trust
	t.mu.Lock()
	before := t.own.Load()
	vw.Machine.View(func(s *fsm.State) {
		current := confirmed > 0 || s.AppliedIndex() >= vw.Trust().Index()
		t.derived.Store(current)
		if current {
			t.set(trust.Of(s, max(s.AppliedIndex(), confirmed)))
		}
	})
	if confirmed > 0 {
		t.lost.Store(false)
	}
	t.mu.Unlock()
	if !t.own.Load().CountsEqual(before) { // Pool workers come and go too often for the log to wait for a sync.
		vw.SaveTrust()
	}
}

// OfferTrust uses another voter's record if that record is later.
func (vw *View) OfferTrust(offered *trust.Record) {
	t := &vw.trust
	t.mu.Lock()
	defer t.mu.Unlock()
	if offered.Continues(vw.Trust()) {
		t.inUse.Store(offered)
		t.derived.Store(false)
	}
}

// AdoptTrust takes the leader's answer to a report that described the record asked. If the record has changed since
// then, the answer may be out of date.
func (vw *View) AdoptTrust(asked, answered *trust.Record) {
	t := &vw.trust
	t.mu.Lock()
	defer t.mu.Unlock()
	if held := vw.Trust(); held == asked || answered.Continues(held) {
		t.set(answered)
		t.lost.Store(false)
	}
}

// SaveTrust stores the record if it has changed.
func (vw *View) SaveTrust() {
	t := &vw.trust
	t.saving.Lock()
	defer t.saving.Unlock()
	if t.lost.Load() {
		return
	}
	r := t.own.Load()
	if r.Digest() == t.saved {
		return
	}
	if err := r.Save(vw.Self.Disk, vw.Self.Dir.TrustFile()); err != nil {
		vw.Self.Log.Error("cannot save the trust record", "error", err)
		return
	}
	t.saved = r.Digest()
}
