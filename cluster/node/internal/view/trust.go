package view

import (
	"slices"
	"sync"
	"sync/atomic"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/trust"
	"rpp-node/cluster/raft"
)

// trustCopy is this node's copy of the trust record.
type trustCopy struct {
	record atomic.Pointer[trust.Record]
	// derived says that the record comes from this voter's present state, and not from its disk or from another voter.
	derived atomic.Bool
	// stranded says that no voter of the record answers this worker.
	stranded atomic.Bool

	mu      sync.Mutex // held while the record is replaced
	unsaved bool       // guarded by mu
}

// LoadTrust reads the stored record. A damaged record is replaced when the node reaches the cluster.
func (vw *View) LoadTrust() {
	r, err := trust.Load(vw.Self.Disk, vw.Self.Dir.TrustFile())
	if err != nil {
		vw.Self.Log.Error("cannot load the trust record", "error", err)
	}
	vw.trust.record.Store(r)
}

// Trust returns this node's trust record.
func (vw *View) Trust() *trust.Record { return vw.trust.record.Load() }

// Decide judges the holder of a verified certificate.
func (vw *View) Decide(id identity.Identity) trust.Verdict {
	return vw.Trust().Decide(id, id.Role == identity.Voter && vw.ExpectsVoter(id.ID))
}

// Admit returns an error unless Decide admits the holder.
func (vw *View) Admit(id identity.Identity) error { return vw.Decide(id).Err(id) }

// Revoked reports whether a member was removed, as far as this node knows.
func (vw *View) Revoked(id identity.NodeID) bool { return vw.Trust().HasRemoved(id) }

// ExpectsVoter reports whether this node accepts a voter that its record lacks. A voter's log can be ahead of its
// record. A worker that has just started may have been down while earlier releases, which sponsor no voter, replaced all voters.
func (vw *View) ExpectsVoter(id identity.NodeID) bool {
	if r := vw.raft.Load(); r != nil {
		return slices.ContainsFunc(r.Servers(), func(s raft.Server) bool { return s.ID == id.String() })
	}
	finalised := len(vw.Trust().Message().IssuerChain) > 0
	return vw.Machine == nil && vw.Told() == nil && !finalised && vw.trust.stranded.Load()
}

// SetStranded notes whether all voters of the record have failed to answer.
func (vw *View) SetStranded(stranded bool) { vw.trust.stranded.Store(stranded) }

// TrustIsDerived reports whether this voter's state has reached its record.
func (vw *View) TrustIsDerived() bool { return vw.trust.derived.Load() }

// DeriveTrust takes the record from this voter's state, unless that state is older than the record.
// If the leader has confirmed the state at an index, the state counts whatever the record's version claims.
func (vw *View) DeriveTrust(confirmed uint64) {
	vw.replaceTrust(func(r *trust.Record) *trust.Record {
		vw.Machine.View(func(s *fsm.State) {
			own := trust.Version{RecoveredMS: s.RecoveredMS(), Index: max(s.AppliedIndex(), confirmed)}
			current := confirmed > 0 || !own.Before(r.Version())
			vw.trust.derived.Store(current)
			if current {
				r = trust.Of(s, own.Index)
			}
		})
		return r
	})
}

// OfferTrust takes a voter's record if it is newer than this node's record.
func (vw *View) OfferTrust(offered *trust.Record) {
	vw.replaceTrust(func(r *trust.Record) *trust.Record {
		if !r.Version().Before(offered.Version()) {
			return r
		}
		vw.trust.derived.Store(false)
		return offered
	})
}

// AdoptTrust takes the leader's answer to a report that described the record asked. If the record has changed since
// then, the answer may be out of date.
func (vw *View) AdoptTrust(asked, answered *trust.Record) {
	vw.replaceTrust(func(r *trust.Record) *trust.Record {
		if r == asked || r.Version().Before(answered.Version()) {
			return answered
		}
		return r
	})
}

// SaveTrust stores the record if an earlier write has failed.
func (vw *View) SaveTrust() { vw.replaceTrust(func(r *trust.Record) *trust.Record { return r }) }

func (vw *View) replaceTrust(choose func(*trust.Record) *trust.Record) {
	t := &vw.trust
	t.mu.Lock()
	defer t.mu.Unlock()
	old := t.record.Load()
	next := choose(old)
	t.record.Store(next)
	if next.Digest() == old.Digest() && !t.unsaved {
		return
	}
	err := next.Save(vw.Self.Disk, vw.Self.Dir.TrustFile())
	if err != nil && !t.unsaved {
		vw.Self.Log.Error("cannot save the trust record", "error", err)
	}
	t.unsaved = err != nil
}
