package scheduler

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// Tenants take turns by start-time fair queueing. A tenant's tag is the device time that it has used, in seconds,
// divided by its weight, and the tenant with the least tag is served next. A grant is paid for in advance by its
// predicted time. The payment is then corrected by the leader's clock, because a tenant's circuit can be far from its
// prediction. A tenant that arrives starts at the virtual tag, which therefore contains no payment in advance.

const (
	// creditMax is how far a tag may lag while its tenant finds no suitable device, or is at its limit.
	creditMax = time.Hour
	// debtsMax bounds fairness.debts.
	debtsMax = 1024
	// burstSteps times Config.AgeStep is how far a tenant's consensus jobs may run ahead of its share.
	burstSteps = 3
)

// fairShare is a tenant's standing among the others.
type fairShare struct {
	// virtualTime counts all of its work. consensusVirtualTime counts and orders only its consensus jobs, so that they do not wait
	// for what the tenant's long jobs have used.
	virtualTime, consensusVirtualTime float64
	// consensusPaidUntil is when its share of the devices has paid for the consensus jobs that it was granted.
	consensusPaidUntil time.Time
}

// rememberDebt remembers a tenant without jobs if it is ahead of the others. It could otherwise gain by submitting one
// job at a time.
func (p *fairness) rememberDebt(t *tenant) {
	paid := func(_ string, t fairShare) bool {
		return t.virtualTime <= p.baseline.virtualTime && !t.consensusPaidUntil.After(p.s.now)
	}
	if len(p.debts) >= debtsMax {
		maps.DeleteFunc(p.debts, paid)
	}
	if len(p.debts) < debtsMax && !paid(t.name, t.fairShare) {
		p.debts[t.name] = t.fairShare
	}
}

// catchUpToBaseline is called before a job enters an empty lane. A tenant saves no turns while none of its jobs wait.
func (p *fairness) catchUpToBaseline(t *tenant, c Class) {
	if c == Consensus {
		t.consensusVirtualTime = max(t.consensusVirtualTime, p.baseline.consensusVirtualTime)
	}
	if !anyQueued(t.queues[State:]...) {
		t.virtualTime = max(t.virtualTime, p.baseline.virtualTime)
	}
}

func anyQueued(queues ...*tenantQueue) bool {
	return slices.ContainsFunc(queues, func(l *tenantQueue) bool { return l != nil && l.count > 0 })
}

// virtualCost is how far some device time moves the tenant's tags.
func (t *tenant) virtualCost(d time.Duration) float64 { return d.Seconds() / float64(t.limits.Weight) }

// recordGrant records that a queued job is about to be granted.
func (p *fairness) recordGrant(j *job) {
	t := j.tenant
	if j.Class == Consensus {
		p.baseline.consensusVirtualTime = max(p.baseline.consensusVirtualTime, t.consensusVirtualTime-t.virtualCost(t.consensusPrepaid))
		debt := max(t.consensusPaidUntil.Sub(p.s.now), 0) + clampDuration(float64(p.s.clusterTimeFor(j))*float64(p.totalWeight)/float64(t.limits.Weight))
		t.consensusPaidUntil = p.s.now.Add(min(debt, 2*burstSteps*p.s.config.AgeStep))
	} else {
		p.baseline.virtualTime = max(p.baseline.virtualTime, t.virtualTime-t.virtualCost(t.prepaid))
		p.charge(j, clampDuration(max(p.baseline.virtualTime-creditMax.Seconds()-t.virtualTime, 0)*float64(t.limits.Weight)*1e9).Truncate(time.Second))
	}
	p.recordOvertake(j)
}

// isWithinConsensusShare reports whether the tenant's consensus jobs are within its share, so that they go before other tenants' jobs.
func (p *fairness) isWithinConsensusShare(t *tenant) bool {
	return t.consensusPaidUntil.Sub(p.s.now) <= burstSteps*p.s.config.AgeStep
}

// charge moves the job's tenant behind the others by some device time, which is negative for a refund.
func (p *fairness) charge(j *job, d time.Duration) {
	t := j.tenant
	cost := t.virtualCost(d)
	t.virtualTime += cost
	if j.Class == Consensus {
		t.consensusVirtualTime += cost
	}
	for c, l := range t.queues {
		if l != nil {
			p.s.classes[c].tenantQueues.update(l)
		}
	}
}

// prepay charges a new lease's predicted time.
func (p *fairness) prepay(l *lease) {
	p.addPrepaid(l, min(l.predictRunTime(), l.timeLimit))
	p.charge(l.job, l.prepaid)
}

// addPrepaid changes what is paid in advance for the lease, and its tenant's sums.
func (p *fairness) addPrepaid(l *lease, d time.Duration) {
	t := l.job.tenant
	l.prepaid += d
	t.prepaid += d
	if l.job.Class == Consensus {
		t.consensusPrepaid += d
	}
}

// refund gives back what a lease has not used of its predicted time.
func (p *fairness) refund(l *lease) {
	p.credit(l.job, l.prepaid)
	p.addPrepaid(l, -l.prepaid)
}

// credit gives device time back to the job's tenant. If that tenant has a queue, the virtual tags follow it down, so
// that a tenant that arrives does not wait until the credit is spent.
func (p *fairness) credit(j *job, d time.Duration) {
	t := j.tenant
	p.charge(j, -d)
	follow := func(virtual, tag float64) float64 { return min(virtual, max(tag, virtual-t.virtualCost(d))) }
	if anyQueued(t.queues[State:]...) {
		p.baseline.virtualTime = follow(p.baseline.virtualTime, t.virtualTime)
	}
	if j.Class == Consensus && anyQueued(t.queues[Consensus]) {
		p.baseline.consensusVirtualTime = follow(p.baseline.consensusVirtualTime, t.consensusVirtualTime)
	}
}

// settleLease closes the accounts of a lease that is about to end. The time of a feed is not device time, but it costs
// turns.
func (p *fairness) settleLease(l *lease) {
	p.meterDevice(l.device)
	if l.isCancelled() {
		return
	}
	p.chargeFeed(l)
	p.refund(l)
	l.job.tenant.countLease(l.device, -1)
}

// meterDevice accounts the device's time since the last call. It is called with every heartbeat, and before the device's
// leases change. The start of a paused part moves on, so that the pause makes it neither late nor slow.
func (p *fairness) meterDevice(d *device) {
	elapsed := p.s.now.Sub(d.meteredUntil)
	d.meteredUntil = p.s.now
	switch head, preemptor := d.currentLease(), d.preemptor(); {
	case head == nil || elapsed <= 0:
	case preemptor != nil:
		head.addPause(elapsed)
		p.accountUsage(preemptor, elapsed)
	case !head.finished:
		p.accountUsage(head, elapsed)
	}
}

// accountUsage accounts time that a live lease has had on its device.
func (p *fairness) accountUsage(l *lease, d time.Duration) {
	p.addDeviceTime(l.job, d)
	l.used += d
	covered := min(d, l.prepaid)
	p.addPrepaid(l, -covered)
	if d > covered {
		p.charge(l.job, d-covered)
	}
}

// addDeviceTime adds to the usage that is reported for the job's tenant. It costs no turns.
func (p *fairness) addDeviceTime(j *job, d time.Duration) { p.deviceTime[j.Tenant] += d }

// transferKillCost moves the cost of a part that is about to be killed from its tenant to the tenant of the consensus job.
func (p *fairness) transferKillCost(victim *lease, j *job) {
	lost := []*lease{victim}
	if victim.isCoordinator() {
		lost = append(lost, victim.job.groupState.helpers...)
	}
	for _, l := range lost {
		if !l.isCancelled() {
			p.meterDevice(l.device)
			p.charge(j, l.used)
			p.credit(l.job, l.used)
			l.used = 0
		}
	}
}

// chargeFeed moves a tenant behind the others by the time that its lease was unfed. It is called just before
// a lease is fed or ends, and does nothing for other leases.
func (p *fairness) chargeFeed(l *lease) {
	if l.isUnfed() {
		p.charge(l.job, p.s.now.Sub(l.grantedAt))
	}
}

// DeviceTime is time that devices have spent on a tenant's parts, whatever became of those parts.
type DeviceTime struct {
	Tenant string
	Time   time.Duration
}

// TakeDeviceTime returns the whole milliseconds since the last call, in the order of the tenants' names. A running part
// is included up to its worker's last heartbeat.
func (s *Scheduler) TakeDeviceTime() []DeviceTime { return s.fairness.takeDeviceTime() }

func (p *fairness) takeDeviceTime() (list []DeviceTime) {
	for name, d := range p.deviceTime {
		d = d.Round(time.Millisecond)
		if d > 0 {
			list = append(list, DeviceTime{name, d})
		}
	}
	clear(p.deviceTime)
	slices.SortFunc(list, func(a, b DeviceTime) int { return strings.Compare(a.Tenant, b.Tenant) })
	return list
}
