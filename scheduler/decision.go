package scheduler

import (
	"fmt"
	"time"
)

// Decision records one thing that the scheduler did, and why. Decisions exist for status output and logs.
type Decision struct {
	At time.Time
	// Kind is grant, split, join, recall, adopt, steal, steal-asked, steal-abandoned, hedge, move, pause, preempt,
	// lost, unavailable, invalid-witness, suspect, short, assembled, rejected, dispute, reference, fail,
	// discard, refuse, worker-lost, drain-device, close-intake, quarantine-spec,
	// quarantine-device or quarantine-node. The kind short means that an attempt ran out of memory. A steal moves a job
	// that has not started to another device. A split proves a job on a group of devices, which further devices can
	// join, and from which a recall removes a device. The kinds steal-shards and hedge-shards come from AddDecision.
	Kind   string
	Job    JobID
	Device DeviceID
	// From is the other device involved: the device that lost a stolen job, whose slow attempt gets a parallel attempt
	// (a hedge), whose proof is joined, or whose proof differs in a dispute.
	From   DeviceID
	Fence  Fence // identifies the lease concerned, if any
	Reason string
	Other  JobID // the job that Reason calls OtherJob, if any
}

// decisionLog is a ring buffer of the latest Config.DecisionsMax decisions.
type decisionLog struct {
	ring []Decision
	next int // the index of the oldest decision, which is overwritten next; 0 until the ring is full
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

// AddDecision adds what the coordinator of a split proof has decided to the log of decisions. It changes nothing else.
func (s *Scheduler) AddDecision(d Decision) { s.recordDecision(d) }

// recordTenantDecision records a decision whose reason names a tenant. Tenants see only the decisions about their own
// jobs, and this decision has no job, so the name is not revealed to any tenant.
func (s *Scheduler) recordTenantDecision(kind, tenant, reason string) {
	s.recordDecision(Decision{Kind: kind, Reason: fmt.Sprintf("tenant %s: %s", truncateReason(tenant), reason)})
}

// latest returns the decision that was recorded last. The log must not be empty.
func (r *decisionLog) latest() *Decision { return &r.ring[(r.next+len(r.ring)-1)%len(r.ring)] }

// newestFirst returns a copy of the decisions, newest first.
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

// Counters counts events since the scheduler was created. The values only grow.
type Counters struct {
	Accepted, Released, Failed      uint64
	Grants, Adoptions, Expiries     uint64
	Steals, StealsAbandoned, Hedges uint64
	Reports, Discards, Unavailable  uint64
	Assembled, Rejections           uint64
	InvalidWitnesses, Suspicions    uint64
	Shortages                       uint64 // attempts that ran out of memory although they were predicted to fit
	Disputes, DevicesQuarantined    uint64
	SpecsQuarantined, IntakesClosed uint64
	Admitted, Refused               uint64
	Pauses, Preemptions             uint64 // pauses of running work for another job, and kills for a consensus job
	Splits, Joins, Recalls          uint64
	StolenShards                    uint64 // shards that moved within split proofs, as their coordinators have reported
	// These concern attached jobs, whose client sends the witness to the worker. They count the transfers that arrived,
	// the transfers that failed, and the jobs that failed because the client was absent.
	Feeds, FailedFeeds, AbsentCallers uint64
}
