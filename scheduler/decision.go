package scheduler

import (
	"fmt"
	"time"
)

// Decision is one thing that the scheduler did, and why.
type Decision struct {
	At time.Time
	// Kind is grant, split, join, recall, adopt, steal, steal-asked, steal-abandoned, hedge, move, pause, preempt,
	// lost, unavailable, invalid-witness, suspect, short, assembled, rejected, dispute, reference, fail,
	// discard, refuse, worker-lost, drain-device, close-intake, quarantine-spec,
	// quarantine-device or quarantine-node.
	Kind   string
	Job    JobID
	Device DeviceID
	// From is the device that a part was taken from, whose slow attempt is hedged, or whose proof is joined.
	From   DeviceID
	Fence  Fence
	Reason string
	Other  JobID // see OtherJob
}

// decisionLog is a ring of the latest.
type decisionLog struct {
	ring []Decision
	next int
	// untaken counts the decisions since the last call of TakeDecisions.
	untaken int
}

func (s *Scheduler) recordDecision(d Decision) {
	d.At = s.now
	r := &s.decisions
	r.untaken = min(r.untaken+1, s.config.DecisionsMax)
	if len(r.ring) < s.config.DecisionsMax {
		r.ring = append(r.ring, d)
		return
	}
	r.ring[r.next] = d
	r.next = (r.next + 1) % len(r.ring)
}

// recordTenantDecision notes a decision that names a tenant. It has no job, so no tenant is shown it.
func (s *Scheduler) recordTenantDecision(kind, tenant, reason string) {
	s.recordDecision(Decision{Kind: kind, Reason: fmt.Sprintf("tenant %s: %s", truncateReason(tenant), reason)})
}

// latest is the decision that was noted last. There must be one.
func (r *decisionLog) latest() *Decision { return &r.ring[(r.next+len(r.ring)-1)%len(r.ring)] }

// newestFirst copies the ring.
func (r *decisionLog) newestFirst() []Decision {
	out := make([]Decision, 0, len(r.ring))
	for i := len(r.ring) - 1; i >= 0; i-- {
		out = append(out, r.ring[(r.next+i)%len(r.ring)])
	}
	return out
}

// TakeDecisions returns the decisions since its previous call, oldest first and at most Config.DecisionsMax, and the
// present counters. It has no effect on later decisions.
func (s *Scheduler) TakeDecisions() ([]Decision, Counters) {
	r := &s.decisions
	var taken []Decision
	for ; r.untaken > 0; r.untaken-- {
		taken = append(taken, r.ring[(r.next+len(r.ring)-r.untaken)%len(r.ring)])
	}
	return taken, s.counters
}

// Counters only grow.
type Counters struct {
	Accepted, Released, Failed      uint64
	Grants, Adoptions, Expiries     uint64
	Steals, StealsAbandoned, Hedges uint64
	Reports, Discards, Unavailable  uint64
	Assembled, Rejections           uint64
	InvalidWitnesses, Suspicions    uint64
	Shortages                       uint64 // of memory, within what was admitted
	Disputes, DevicesQuarantined    uint64
	SpecsQuarantined, IntakesClosed uint64
	Admitted, Refused               uint64
	Pauses, Preemptions             uint64 // long parts that were paused, and killed, for consensus jobs
	Splits, Joins, Recalls          uint64
	StolenShards                    uint64 // within the splits whose coordinators have reported
	// Of attached jobs: the feeds that arrived, the feeds that did not, and the jobs that failed without a caller.
	Feeds, FailedFeeds, AbsentCallers uint64
}
