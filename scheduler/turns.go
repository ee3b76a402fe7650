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
	// debtsMax bounds Scheduler.debts.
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
func (s *Scheduler) keepDebt(t *tenant) {
	paid := func(_ string, t turns) bool { return t.tag <= s.virtual.tag && !t.consensusPaid.After(s.now) }
	if len(s.debts) >= debtsMax {
		maps.DeleteFunc(s.debts, paid)
	}
	if len(s.debts) < debtsMax && !paid(t.name, t.turns) {
		s.debts[t.name] = t.turns
	}
}

// arrive is called before a job enters an empty lane. A tenant saves no turns while nothing of it waits.
func (s *Scheduler) arrive(t *tenant, c Class) {
	if c == Consensus {
		t.consensusTag = max(t.consensusTag, s.virtual.consensusTag)
	}
	if !waitsIn(t.lanes[State:]...) {
		t.tag = max(t.tag, s.virtual.tag)
	}
}

func waitsIn(lanes ...*lane) bool {
	return slices.ContainsFunc(lanes, func(l *lane) bool { return l != nil && l.count > 0 })
}

// cost is how far some device time moves the tenant's tags.
func (t *tenant) cost(d time.Duration) float64 { return d.Seconds() / float64(t.limits.Weight) }

// takeTurn records that a queued job is about to be granted.
func (s *Scheduler) takeTurn(j *job) {
	t := j.owner
	if j.Class == Consensus {
		s.virtual.consensusTag = max(s.virtual.consensusTag, t.consensusTag-t.cost(t.consensusPrepaid))
		debt := max(t.consensusPaid.Sub(s.now), 0) + scale(float64(s.nominal(j))*float64(s.weights)/float64(t.limits.Weight))
		t.consensusPaid = s.now.Add(min(debt, 2*burstSteps*s.config.AgeStep))
	} else {
		s.virtual.tag = max(s.virtual.tag, t.tag-t.cost(t.prepaid))
		s.charge(j, scale(max(s.virtual.tag-creditMax.Seconds()-t.tag, 0)*float64(t.limits.Weight)*1e9).Truncate(time.Second))
	}
	s.overtake(j)
}

// urgent tells whether the tenant's consensus jobs are within its share, so that they go before other tenants' jobs.
func (s *Scheduler) urgent(t *tenant) bool {
	return t.consensusPaid.Sub(s.now) <= burstSteps*s.config.AgeStep
}

// charge moves the job's tenant behind the others by some device time, which is negative for a refund.
func (s *Scheduler) charge(j *job, d time.Duration) {
	t := j.owner
	cost := t.cost(d)
	if t.tag += cost; j.Class == Consensus {
		t.consensusTag += cost
	}
	for c, l := range t.lanes {
		if l != nil {
			s.classes[c].lanes.moved(l)
		}
	}
}

// prepay charges a new lease's predicted time.
func (s *Scheduler) prepay(l *lease) {
	l.addPrepaid(min(l.predict(), l.timeLimit))
	s.charge(l.job, l.prepaid)
}

// addPrepaid changes what is paid in advance for the lease, and its tenant's sums.
func (l *lease) addPrepaid(d time.Duration) {
	t := l.job.owner
	l.prepaid += d
	if t.prepaid += d; l.job.Class == Consensus {
		t.consensusPrepaid += d
	}
}

// refund gives back what a lease has not used of its predicted time.
func (s *Scheduler) refund(l *lease) {
	s.credit(l.job, l.prepaid)
	l.addPrepaid(-l.prepaid)
}

// credit gives device time back to the job's tenant. If that tenant has a queue, the virtual tags follow it down, so
// that a tenant that arrives does not wait until the credit is spent.
func (s *Scheduler) credit(j *job, d time.Duration) {
	t := j.owner
	s.charge(j, -d)
	follow := func(virtual, tag float64) float64 { return min(virtual, max(tag, virtual-t.cost(d))) }
	if waitsIn(t.lanes[State:]...) {
		s.virtual.tag = follow(s.virtual.tag, t.tag)
	}
	if j.Class == Consensus && waitsIn(t.lanes[Consensus]) {
		s.virtual.consensusTag = follow(s.virtual.consensusTag, t.consensusTag)
	}
}

// settle closes the accounts of a lease that is about to end. The time of a feed is no device time, but it costs turns.
func (s *Scheduler) settle(l *lease) {
	if s.meter(l.device); l.over {
		return
	}
	s.chargeFeed(l)
	s.refund(l)
	l.job.owner.hold(l.device, -1)
}

// meter accounts the device's time since the last call. It is called with every heartbeat, and before the device's
// leases change. The start of a paused part moves on, so that the pause makes it neither late nor slow.
func (s *Scheduler) meter(d *device) {
	elapsed := s.now.Sub(d.metered)
	d.metered = s.now
	switch head, guest := d.head(), d.guest(); {
	case head == nil || elapsed <= 0:
	case guest != nil:
		head.start, head.paused = head.start.Add(elapsed), head.paused+elapsed
		s.use(guest, elapsed)
	case !head.finished:
		s.use(head, elapsed)
	}
}

// use accounts time that a live lease has had on its device.
func (s *Scheduler) use(l *lease, d time.Duration) {
	s.deviceTime[l.job.Tenant] += d
	l.used += d
	covered := min(d, l.prepaid)
	if l.addPrepaid(-covered); d > covered {
		s.charge(l.job, d-covered)
	}
}

// DeviceTime is time that devices have spent on a tenant's parts, whatever became of those parts.
type DeviceTime struct {
	Tenant string
	Time   time.Duration
}

// TakeDeviceTime returns the whole milliseconds since the last call, in the order of the tenants' names. A running part
// is included up to its worker's last heartbeat.
func (s *Scheduler) TakeDeviceTime() (list []DeviceTime) {
	for name, d := range s.deviceTime {
		if d = d.Round(time.Millisecond); d > 0 {
			list = append(list, DeviceTime{name, d})
		}
	}
	clear(s.deviceTime)
	slices.SortFunc(list, func(a, b DeviceTime) int { return strings.Compare(a.Tenant, b.Tenant) })
	return list
}
