package scheduler

import (
	"cmp"
	"math"
	"time"
)

// The order of waiting jobs has three levels. Each class offers the tenant whose turn it is (fair_queueing.go). Of those offers,
// the class with the oldest claim wins, unless that would take a tenant too far beyond its share. Within a tenant's
// class, the highest priority goes first, and then the oldest job.

// A tenant's oldest job goes first once overtakesMax jobs of higher priority have passed, over at least overtakenTimeMin.
const (
	overtakesMax     = 10
	overtakenTimeMin = 10 * time.Minute
)

// precedes orders the jobs of one lane.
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

// recordOvertake notes that a queued job is about to be granted, and promotes the lane's oldest job if it is time.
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
	for _, f := range q.flows {
		for _, k := range f.jobs.items {
			if !k.promoted && k.isOlderThan(oldest) {
				oldest = k
			}
		}
	}
	oldest.promoted = true
	oldest.queuePosition.flow.jobs.update(oldest)
}

// classOrderKey is the key with which a class competes. It is that of its oldest job: the time of acceptance, plus AgeStep for
// each class below consensus. Jobs of tenants' own circuits may be queued for days, and would then always win. Their age
// therefore counts only from when another class went first.
func (p *fairness) classOrderKey(c *classQueue) int64 {
	j := c.jobs.first()
	if !j.isRegistered() {
		return j.orderKey
	}
	return max(j.orderKey, cmp.Or(c.overtakenSince, p.s.now).UnixNano()+int64(j.Class)*int64(p.s.config.AgeStep))
}

// recordClassServed notes that a class has got a device before the others.
func (p *fairness) recordClassServed(first Class) {
	for i, c := range p.s.classes {
		if Class(i) == first || c.jobs.len() == 0 {
			c.overtakenSince = time.Time{}
		} else if c.overtakenSince.IsZero() {
			c.overtakenSince = p.s.now
		}
	}
}

// shouldYield reports whether class a lets the less urgent class b go first. Both must have a lane to offer.
func (p *fairness) shouldYield(a, b Class) bool {
	classA, classB := p.s.classes[a], p.s.classes[b]
	tenantA, tenantB := classA.tenantQueues.first().tenant, classB.tenantQueues.first().tenant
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

// nextTenantQueue is the lane to serve next among the classes up to last, or nil.
func (p *fairness) nextTenantQueue(last Class) *tenantQueue {
	var next *tenantQueue
	for c := range last + 1 {
		if queues := &p.s.classes[c].tenantQueues; queues.len() > 0 && (next == nil || p.shouldYield(next.class, c)) {
			next = queues.first()
		}
	}
	return next
}
