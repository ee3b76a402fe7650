package scheduler

import (
	"cmp"
	"math"
	"time"
)

// This file decides which waiting job is tried next. Urgent work should go first, but no job or tenant may starve. Each
// job has a class of urgency: Consensus (the most urgent), State, Pruning or Transaction. Each class has one queue for
// each tenant. While the scheduler places jobs on devices, it repeatedly chooses in three steps:
//
//  1. In each class, take the queue of the tenant whose turn it is (fair_queueing.go).
//  2. Choose one of those queues (nextTenantQueue). A less urgent class wins if its jobs have waited much longer, or if
//     the more urgent tenant has used far more than its share of device time (shouldYield).
//  3. In that queue, take the job with the highest priority, and among equals the oldest (precedes).

// In step 3, a steady supply of jobs with a high priority would starve the tenant's other jobs. Giving a device to a
// job above the queue's lowestPriority therefore counts as an overtake. After at least overtakesMax overtakes, over at
// least overtakenTimeMin, the queue's oldest job is promoted above all priorities, and the count begins again.
const (
	overtakesMax     = 10
	overtakenTimeMin = 10 * time.Minute
)

// precedes reports whether j goes before k in one tenant's queue.
func (j *job) precedes(k *job) bool {
	if a, b := j.effectivePriority(), k.effectivePriority(); a != b {
		return a > b
	}
	return j.isOlderThan(k)
}

func (j *job) effectivePriority() int64 {
	if j.promoted {
		return math.MaxInt64
	}
	return int64(j.Priority)
}

// recordOvertake is called when a queued job is about to be granted. It counts the grant as an overtake if the job's
// priority is above the queue's lowestPriority, and promotes the queue's oldest job when the limits above are reached.
func (p *fairness) recordOvertake(j *job) {
	q := j.tenant.queues[j.Class]
	if j.Priority <= q.lowestPriority {
		return
	}
	q.overtakes++
	if q.overtakes == 1 {
		q.overtakenSince = p.s.now
	}
	if q.overtakes < overtakesMax || p.s.now.Sub(q.overtakenSince) < overtakenTimeMin {
		return
	}
	q.overtakes = 0
	p.promoteOldestJob(q, j)
}

// promoteOldestJob gives the highest priority to the oldest job of q that is not promoted yet. The search begins with
// candidate, which is one of the queue's jobs.
func (p *fairness) promoteOldestJob(q *tenantQueue, candidate *job) {
	oldest := candidate
	for _, f := range q.flows { // A flow holds the queue's jobs that have similar needs.
		for _, k := range f.jobs.items {
			if !k.promoted && k.isOlderThan(oldest) {
				oldest = k
			}
		}
	}
	oldest.promoted = true
	oldest.queuePosition.flow.jobs.update(oldest)
}

// classOrderKey returns the time, in Unix nanoseconds, by which step 2 orders a class. The earliest goes first. It is
// the time since which the class's oldest job has waited, plus a handicap of Config.AgeStep for each more urgent class.
// With an AgeStep of 30 s, a State job from 12:00:00 has the key 12:00:30. It goes after a Consensus job from 12:00:20,
// but before one from 12:00:40.
func (p *fairness) classOrderKey(c *classQueue) int64 {
	oldest := c.jobs.first()
	if !oldest.isRegistered() {
		return oldest.orderKey // includes the handicap
	}
	// Jobs of registered (user-defined) circuits may be queued for days, and would then always win. Their wait
	// therefore counts only from the moment when another class went first.
	waitingSince := cmp.Or(c.overtakenSince, p.s.now)
	handicap := int64(oldest.Class) * int64(p.s.config.AgeStep)
	return max(oldest.orderKey, waitingSince.UnixNano()+handicap)
}

// recordClassServed records that a job of the given class has received a device. That class has then overtaken every
// other class that has waiting jobs.
func (p *fairness) recordClassServed(served Class) {
	for i, c := range p.s.classes {
		if Class(i) == served || c.jobs.len() == 0 {
			c.overtakenSince = time.Time{}
		} else if c.overtakenSince.IsZero() {
			c.overtakenSince = p.s.now
		}
	}
}

// shouldYield reports whether class a lets the less urgent class b go first. Both classes must have waiting jobs. It
// compares first the tenants whose turn it is in the two classes, and then the classes' waiting times.
func (p *fairness) shouldYield(a, b Class) bool {
	classA, classB := p.s.classes[a], p.s.classes[b]
	tenantA, tenantB := classA.tenantQueues.first().tenant, classB.tenantQueues.first().tenant

	// Fairness comes first: urgency must not let a tenant exceed its share of device time without bound.
	if a == Consensus {
		if tenantA != tenantB && !p.isWithinConsensusShare(tenantA) {
			return true
		}
	} else {
		// A tenant's virtual time grows by its device time in seconds, divided by its weight. If the two differ by more
		// than leadMax, the tenant with the lower one goes first. leadMax is the difference of the classes' handicaps on
		// every device: for adjacent classes, an AgeStep of 30 s and 4 devices, it is 120.
		headStart := p.s.config.AgeStep.Seconds() * float64(b-a)
		leadMax := headStart * float64(len(p.s.devices))
		if math.Abs(tenantA.virtualTime-tenantB.virtualTime) > leadMax {
			return tenantA.virtualTime > tenantB.virtualTime
		}
	}

	// Otherwise urgency and waiting time decide.
	if keyA, keyB := p.classOrderKey(classA), p.classOrderKey(classB); keyA != keyB {
		return keyB < keyA
	}
	return classB.jobs.first().isOlderThan(classA.jobs.first())
}

// nextTenantQueue returns the tenant queue to serve next among the classes up to leastUrgent, or nil if none waits.
func (p *fairness) nextTenantQueue(leastUrgent Class) *tenantQueue {
	var next *tenantQueue
	for c := range leastUrgent + 1 {
		queues := &p.s.classes[c].tenantQueues
		if queues.len() == 0 {
			continue
		}
		if next == nil || p.shouldYield(next.class, c) {
			next = queues.first()
		}
	}
	return next
}
