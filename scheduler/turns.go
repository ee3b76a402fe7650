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

// turns is a tenant's standing among the others.
type turns struct {
	// tag counts all of its work. consensusTag counts and orders only its consensus jobs, so that they do not wait
	// for what the tenant's long jobs have used.
	tag, consensusTag float64
	// consensusPaid is when its share of the devices has paid for the consensus jobs that it was granted.
	consensusPaid time.Time
}

// keepDebt remembers a tenant without jobs if it is ahead of the others. It could otherwise gain by submitting one
// job at a time.
func (p *fairness) keepDebt(t *tenant) {
	paid := func(_ string, t turns) bool { return t.tag <= p.virtual.tag && !t.consensusPaid.After(p.s.now) }
	if len(p.debts) >= debtsMax {
		maps.DeleteFunc(p.debts, paid)
	}
	if len(p.debts) < debtsMax && !paid(t.name, t.turns) {
		p.debts[t.name] = t.turns
	}
}

// arrive is called before a job enters an empty lane. A tenant saves no turns while none of its jobs wait.
func (p *fairness) arrive(t *tenant, c Class) {
	if c == Consensus {
		t.consensusTag = max(t.consensusTag, p.virtual.consensusTag)
	}
	if !waitsIn(t.queues[State:]...) {
		t.tag = max(t.tag, p.virtual.tag)
	}
}

func waitsIn(queues ...*tenantQueue) bool {
	return slices.ContainsFunc(queues, func(l *tenantQueue) bool { return l != nil && l.count > 0 })
}

// cost is how far some device time moves the tenant's tags.
func (t *tenant) cost(d time.Duration) float64 { return d.Seconds() / float64(t.limits.Weight) }

// takeTurn records that a queued job is about to be granted.
func (p *fairness) takeTurn(j *job) {
	t := j.tenant
	if j.Class == Consensus {
		p.virtual.consensusTag = max(p.virtual.consensusTag, t.consensusTag-t.cost(t.consensusPrepaid))
		debt := max(t.consensusPaid.Sub(p.s.now), 0) + clampDuration(float64(p.s.clusterTimeFor(j))*float64(p.weights)/float64(t.limits.Weight))
		t.consensusPaid = p.s.now.Add(min(debt, 2*burstSteps*p.s.config.AgeStep))
	} else {
		p.virtual.tag = max(p.virtual.tag, t.tag-t.cost(t.prepaid))
		p.charge(j, clampDuration(max(p.virtual.tag-creditMax.Seconds()-t.tag, 0)*float64(t.limits.Weight)*1e9).Truncate(time.Second))
	}
	p.overtake(j)
}

// urgent reports whether the tenant's consensus jobs are within its share, so that they go before other tenants' jobs.
func (p *fairness) urgent(t *tenant) bool {
	return t.consensusPaid.Sub(p.s.now) <= burstSteps*p.s.config.AgeStep
}

// charge moves the job's tenant behind the others by some device time, which is negative for a refund.
func (p *fairness) charge(j *job, d time.Duration) {
	t := j.tenant
	cost := t.cost(d)
	t.tag += cost
	if j.Class == Consensus {
		t.consensusTag += cost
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
	follow := func(virtual, tag float64) float64 { return min(virtual, max(tag, virtual-t.cost(d))) }
	if waitsIn(t.queues[State:]...) {
		p.virtual.tag = follow(p.virtual.tag, t.tag)
	}
	if j.Class == Consensus && waitsIn(t.queues[Consensus]) {
		p.virtual.consensusTag = follow(p.virtual.consensusTag, t.consensusTag)
	}
}

// settle closes the accounts of a lease that is about to end. The time of a feed is not device time, but it costs
// turns.
func (p *fairness) settle(l *lease) {
	p.meter(l.device)
	if l.isCancelled() {
		return
	}
	p.chargeFeed(l)
	p.refund(l)
	l.job.tenant.hold(l.device, -1)
}

// meter accounts the device's time since the last call. It is called with every heartbeat, and before the device's
// leases change. The start of a paused part moves on, so that the pause makes it neither late nor slow.
func (p *fairness) meter(d *device) {
	elapsed := p.s.now.Sub(d.meteredUntil)
	d.meteredUntil = p.s.now
	switch head, preemptor := d.currentLease(), d.preemptor(); {
	case head == nil || elapsed <= 0:
	case preemptor != nil:
		head.addPause(elapsed)
		p.use(preemptor, elapsed)
	case !head.finished:
		p.use(head, elapsed)
	}
}

// use accounts time that a live lease has had on its device.
func (p *fairness) use(l *lease, d time.Duration) {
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

// compensate moves the cost of a part that is about to be killed from its tenant to the tenant of the consensus job.
func (p *fairness) compensate(victim *lease, j *job) {
	lost := []*lease{victim}
	if victim.isCoordinator() {
		lost = append(lost, victim.job.groupState.helpers...)
	}
	for _, l := range lost {
		if !l.isCancelled() {
			p.meter(l.device)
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
