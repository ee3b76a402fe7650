package scheduler

import (
	"cmp"
	"math"
	"time"
)

// This file decides which waiting job is tried next. The order has three levels:
//
//   - Each class of urgency offers the queue of the tenant whose turn it is (fair_queueing.go). The classes are
//     Consensus, State, Pruning and Transaction, from the most urgent to the least.
//   - Among these offers, the class with the least classOrderKey wins, unless that would take a tenant too far beyond
//     its share of device time (shouldYield).
//   - Within one tenant's queue, the highest priority goes first, and then the oldest job.

// So that no job starves, the oldest job of a tenant's queue is promoted above all priorities once overtakesMax jobs of
// higher priority have been granted, over a period of at least overtakenTimeMin.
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
	oldest := j
	for _, f := range q.flows { // The flows partition the queue's jobs.
		for _, k := range f.jobs.items {
			if !k.promoted && k.isOlderThan(oldest) {
				oldest = k
			}
		}
	}
	oldest.promoted = true
	oldest.queuePosition.flow.jobs.update(oldest)
}

// classOrderKey returns the key with which a class competes, in Unix nanoseconds. The least key goes first. It is the
// key of the class's oldest job: the time of acceptance, plus Config.AgeStep for each class below consensus. For
// example, with an AgeStep of 30 s, a job of class State that has waited for over 30 s goes before a new Consensus job.
//
// Jobs of registered (user-defined) circuits may be queued for days, and would then always win. Their age therefore
// counts only from the moment when another class went first.
func (p *fairness) classOrderKey(c *classQueue) int64 {
	j := c.jobs.first()
	if !j.isRegistered() {
		return j.orderKey
	}
	return max(j.orderKey, cmp.Or(c.overtakenSince, p.s.now).UnixNano()+int64(j.Class)*int64(p.s.config.AgeStep))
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

// shouldYield reports whether class a lets the less urgent class b go first. Both classes must have a tenant queue.
func (p *fairness) shouldYield(a, b Class) bool {
	classA, classB := p.s.classes[a], p.s.classes[b]
	tenantA, tenantB := classA.tenantQueues.first().tenant, classB.tenantQueues.first().tenant
	// Urgency must not let a tenant exceed its share without bound. A tenant's virtual time measures the device time
	// that it has been charged. If the two tenants differ by more than leadMax, which is the head start of class a
	// multiplied by the number of devices, the tenant that is behind goes first. The most urgent class, Consensus, is
	// limited by isWithinConsensusShare instead.
	leadMax := p.s.config.AgeStep.Seconds() * float64(b-a) * float64(len(p.s.devices))
	switch {
	case a == Consensus && tenantA != tenantB && !p.isWithinConsensusShare(tenantA):
		return true
	case a != Consensus && math.Abs(tenantA.virtualTime-tenantB.virtualTime) > leadMax:
		return tenantA.virtualTime > tenantB.virtualTime
	}
	if keyA, keyB := p.classOrderKey(classA), p.classOrderKey(classB); keyA != keyB {
		return keyB < keyA
	}
	return classB.jobs.first().isOlderThan(classA.jobs.first())
}

// nextTenantQueue returns the tenant queue to serve next among the classes up to and including last, or nil.
func (p *fairness) nextTenantQueue(last Class) *tenantQueue {
	var next *tenantQueue
	for c := range last + 1 {
		if queues := &p.s.classes[c].tenantQueues; queues.len() > 0 && (next == nil || p.shouldYield(next.class, c)) {
			next = queues.first()
		}
	}
	return next
}
