package scheduler

import "time"

// worker is a node's process, kept while it has a session or leases.
type worker struct {
	id             WorkerID
	identity       [32]byte
	process        uint64
	newcomer       bool
	level          uint32
	supportsSplits bool
	keepsWitness   bool // see WorkerJoined.KeepsWitness
	plans          KnownPlans
	outboundOnly   bool // other nodes cannot connect to it
	otherRelease   bool // see WorkerJoined
	link           linkState
	connected      bool
	lastSeen       time.Time
	devices        []*device
	// Draining by an operator's word, and by its own.
	drainedByOperator, draining bool
	reclaimAt                   time.Time
}

// isLeaving tells whether the worker's shutdown is announced.
func (w *worker) isLeaving() bool { return w.drainedByOperator || w.draining || !w.reclaimAt.IsZero() }

// handleWorkerLost ends a session.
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

// removeWorkerIfUnused forgets a worker without session and leases.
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
