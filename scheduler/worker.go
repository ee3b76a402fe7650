package scheduler

import (
	"time"

	"rpp-node/scheduler/costmodel"
)

// worker is the scheduler's state of one worker node. It exists while the worker has a session (a connection to the
// leader) or any lease. A disconnected worker gets no new work, but its leases run until they expire, because it may
// still be proving. Most fields are copied from the latest WorkerJoined.
type worker struct {
	id             WorkerID
	identity       [32]byte             // distinguishes workers that have had the same name
	process        uint64               // changes when the worker restarts
	newcomer       bool                 // It was not a member of the cluster when this Raft term began.
	level          uint32               // which circuits it knows; see levelSupports
	supportsSplits bool                 // It can share a proof with other workers, as a member of a group.
	keepsWitness   bool                 // Its devices free no witness while they copy it, so some proofs need more memory.
	plans          costmodel.KnownPlans // the kinds of proving key and the proving modes that it supports
	outboundOnly   bool                 // other nodes cannot connect to it
	otherRelease   bool                 // It runs another release than the leader, but may form groups within that release.
	relayTime      float64              // the latest that it has reported; see Host.RelayTime
	leastRelayTime float64              // the least that its process has reported
	link           linkState
	connected      bool // It has a session.
	lastSeen       time.Time
	devices        []*device
	// A draining worker finishes its running parts and gets no more work. Most of its unstarted parts are revoked (see
	// revokeUnstartedParts). drainedByOperator is set by an operator's command, and draining by the worker itself.
	drainedByOperator, draining bool
	reclaimAt                   time.Time // when its process will be taken away; zero if that is not announced
}

// isLeaving reports whether the worker's shutdown is announced.
func (w *worker) isLeaving() bool { return w.drainedByOperator || w.draining || !w.reclaimAt.IsZero() }

// handleWorkerLost handles the end of a worker's session. Its leases end at once if its process is known to be dead.
// Otherwise they continue. The exception is a split proof's coordinator: its lease ends if its helpers have lost it too.
func (s *Scheduler) handleWorkerLost(e WorkerLost) {
	w := s.workers[e.Worker]
	if w == nil {
		return
	}
	w.connected = false
	s.rates.capacityStale = true
	reason := "the worker's session ended"
	if e.Reason != "" {
		reason += ": " + truncateReason(e.Reason)
	}
	s.recordDecision(Decision{Kind: "worker-lost", Device: DeviceID(w.id), Reason: reason})
	for _, d := range w.devices {
		// d.incoming has the leases that are being stolen (moved) from other devices' queues for d, which can no longer
		// receive them. clearThief removes a lease from that list, so the loop ends.
		for len(d.incoming) > 0 {
			d.incoming[0].clearThief()
		}
		if e.Dead {
			s.loseAllLeases(d, reason)
		} else if l := d.currentLease(); l != nil {
			s.groups.endIfUnreachable(l)
		}
	}
	s.removeWorkerIfUnused(w)
}

// removeWorkerIfUnused forgets a worker and its devices if it has neither a session nor leases.
func (s *Scheduler) removeWorkerIfUnused(w *worker) {
	if w.connected || s.workers[w.id] != w {
		return
	}
	for _, d := range w.devices {
		if len(d.queue) > 0 {
			return
		}
	}
	for len(w.devices) > 0 {
		s.dropDevice(w.devices[0], "the worker is gone")
	}
	delete(s.workers, w.id)
}
