package leaderstate

import (
	"errors"
	"maps"
	"slices"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// This file keeps the scheduler consistent with the cluster's membership. The scheduler identifies workers by name, but
// a name can be reused after its member is removed. The code here compares node IDs, so that a new worker does not
// inherit the leases, the trust or the quarantine of an earlier worker with the same name.

// errRemoved ends the session of a worker that is no longer a member.
var errRemoved = errors.New("the worker was removed from the cluster")

// syncMembers reads the members from the replicated state. It reports to the scheduler which workers were removed, and
// which began or ceased to be drained (given no new work) or quarantined.
func (t *Term) syncMembers() {
	var members []*fsm.Member
	t.cfg.State.View(func(s *fsm.State) { members = s.Members() })
	t.hasWorkers = slices.ContainsFunc(members, func(m *fsm.Member) bool { return m.Role == fsm.RoleWorker })
	before := t.members
	t.members = make(map[scheduler.WorkerID]fsm.NodeID, len(members))
	drained := map[scheduler.WorkerID]bool{}
	for _, m := range members {
		t.members[scheduler.WorkerID(m.Name)] = m.ID
		if m.Draining {
			drained[scheduler.WorkerID(m.Name)] = true
		}
	}
	var gone []scheduler.WorkerID
	for w, id := range before {
		// The name is gone, or now belongs to another node.
		if t.members[w] != id {
			gone = append(gone, w)
		}
	}
	slices.Sort(gone) // for a deterministic order of events
	for _, w := range gone {
		t.removeWorker(w)
	}
	for _, m := range members {
		if w := scheduler.WorkerID(m.Name); drained[w] != t.drained[w] {
			t.step(scheduler.Drain{Worker: w, On: drained[w]})
		}
	}
	t.drained = drained
	t.syncQuarantinedWorkers()
}

// isRemoved reports whether a session's node was removed from the cluster, or its name belongs to another node.
func (t *Term) isRemoved(s *Session) (revoked bool) {
	t.cfg.State.View(func(state *fsm.State) { revoked = state.IsRevoked(s.node) })
	owner, taken := t.members[s.worker]
	return revoked || taken && owner != s.node
}

// removeWorker ends the session and the leases of a worker that was removed.
func (t *Term) removeWorker(w scheduler.WorkerID) {
	if s := t.sessions[w]; s != nil {
		delete(t.sessions, w)
		t.emit(CloseSession{s, errRemoved})
	}
	t.step(scheduler.WorkerLost{Worker: w, Reason: errRemoved.Error(), Dead: true})
	delete(t.quarantinedWorkers, w)
	// Lift any quarantine of the name, even one that this term has not recorded, because it may not be in the log yet.
	t.step(scheduler.WorkerLifted{Worker: w})
}

// syncQuarantinedWorkers translates the quarantined node IDs to worker names, and reports the changes to the scheduler.
func (t *Term) syncQuarantinedWorkers() {
	quarantined := map[scheduler.WorkerID]bool{}
	t.cfg.State.View(func(s *fsm.State) {
		for _, q := range t.quarantines {
			if m, ok := s.Member(q.Node); ok && q.Kind == fsm.QuarantinedNode {
				quarantined[scheduler.WorkerID(m.Name)] = true
			}
		}
	})
	for _, w := range slices.Sorted(maps.Keys(quarantined)) {
		if !t.quarantinedWorkers[w] {
			t.step(scheduler.WorkerQuarantined{Worker: w})
		}
	}
	for _, w := range slices.Sorted(maps.Keys(t.quarantinedWorkers)) {
		if !quarantined[w] {
			t.step(scheduler.WorkerLifted{Worker: w})
		}
	}
	t.quarantinedWorkers = quarantined
}

// nodeOf returns the node ID of a worker, or zero if the worker is unknown.
func (t *Term) nodeOf(w scheduler.WorkerID) fsm.NodeID {
	if s := t.sessions[w]; s != nil {
		return s.node
	}
	return t.members[w]
}
