package scheduler

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// A tenant that submits many or long jobs must not crowd out the others, so tenants share the devices by start-time
// fair queueing. A tenant's virtual time is the device time that it has used, in seconds, divided by its weight. The
// tenant with the least virtual time is served next (order.go). For example, a 10 s job advances a tenant of weight 1
// by 10, and a tenant of weight 2 by 5, so the second tenant gets twice as many such jobs.
//
// A job's real time is known only afterwards, and can be far from its prediction. A lease is therefore charged in
// advance, and corrected by the leader's clock. For a lease that is predicted to take 10 s:
//
//	event                function     charge
//	the lease begins     prepay       10 s
//	a heartbeat arrives  meterDevice  nothing for the first 10 s, and then the time that has elapsed
//	the lease ends       settleLease  the unused time is refunded: 6 s if it has run for 4 s
//
// An idle tenant's virtual time stands still, so on its return it would go before everyone for a long time. It is
// therefore raised to fairness.baseline, which follows the virtual time of the tenants that are being served. The
// baseline excludes charges in advance, so that other tenants' predictions do not delay the returning tenant.
//
// Consensus jobs, the most urgent class, go before other tenants' less urgent jobs, but only at a limited rate. The
// limit is a leaky bucket: each grant moves the tenant's consensusPaidUntil into the future, and the tenant loses its
// precedence while that time is ahead by more than the allowance, 90 s by default. For a tenant with a quarter of the
// total weight, a job that needs the whole cluster for 10 s adds 40 s. Three such grants at once make 120 s, so the
// tenant regains its precedence 30 s later.

const (
	// creditMax is how far a tenant's virtual time may lag behind the baseline. It lags while the tenant's jobs find no
	// suitable device, or while the tenant is at its limit on devices.
	creditMax = time.Hour
	// debtsMax bounds fairness.debts.
	debtsMax = 1024
	// burstSteps sets the allowance: consensusPaidUntil may be up to burstSteps times Config.AgeStep in the future.
	// AgeStep is the difference in age at which a job overtakes one of the next more urgent class.
	burstSteps = 3
)

// fairShare records how much device time a tenant has used, in relation to its weight.
type fairShare struct {
	// virtualTime counts all of the tenant's work. consensusVirtualTime counts and orders only its consensus jobs, so
	// that they are not delayed by what the tenant's long jobs have used. Both are in seconds divided by the weight.
	virtualTime, consensusVirtualTime float64
	// consensusPaidUntil is when the tenant's granted consensus jobs would finish on its weighted share of the cluster.
	consensusPaidUntil time.Time
}

// rememberDebt keeps the fairShare of a tenant that is being removed, if the tenant has used more than its share. The
// tenant could otherwise reset its virtual time by submitting one job at a time.
func (p *fairness) rememberDebt(t *tenant) {
	paid := func(_ string, share fairShare) bool {
		return share.virtualTime <= p.baseline.virtualTime && !share.consensusPaidUntil.After(p.s.now)
	}
	if len(p.debts) >= debtsMax {
		maps.DeleteFunc(p.debts, paid)
	}
	if len(p.debts) < debtsMax && !paid(t.name, t.fairShare) {
		p.debts[t.name] = t.fairShare
	}
}

// catchUpToBaseline raises the tenant's virtual times to the baseline, so that it saves no turns while none of its jobs
// wait. It is called before a job enters the tenant's empty queue for class c.
func (p *fairness) catchUpToBaseline(t *tenant, c Class) {
	if c == Consensus {
		t.consensusVirtualTime = max(t.consensusVirtualTime, p.baseline.consensusVirtualTime)
	}
	if !t.hasQueuedNonConsensus() {
		t.virtualTime = max(t.virtualTime, p.baseline.virtualTime)
	}
}

// hasQueuedNonConsensus reports whether the tenant has a queued job of any class after Consensus, the first class.
func (t *tenant) hasQueuedNonConsensus() bool { return anyQueued(t.queues[State:]...) }

func anyQueued(queues ...*tenantQueue) bool {
	return slices.ContainsFunc(queues, func(q *tenantQueue) bool { return q != nil && q.count > 0 })
}

// virtualCost converts device time into the tenant's virtual time.
func (t *tenant) virtualCost(d time.Duration) float64 { return d.Seconds() / float64(t.limits.Weight) }

// recordGrant is called just before a queued job is granted. It advances the baseline to the tenant's virtual time,
// less the charges in advance.
func (p *fairness) recordGrant(j *job) {
	t := j.tenant
	if j.Class == Consensus {
		p.baseline.consensusVirtualTime = max(p.baseline.consensusVirtualTime, t.consensusVirtualTime-t.virtualCost(t.consensusPrepaid))
		p.spendConsensusAllowance(j)
	} else {
		p.baseline.virtualTime = max(p.baseline.virtualTime, t.virtualTime-t.virtualCost(t.prepaid))
		p.forfeitExcessLag(j)
	}
	p.recordOvertake(j)
}

// spendConsensusAllowance advances the tenant's consensusPaidUntil by the time that j would take on the tenant's share
// of the cluster, which is its weight divided by totalWeight.
func (p *fairness) spendConsensusAllowance(j *job) {
	t := j.tenant
	timeOnShare := clampDuration(float64(p.s.clusterTimeFor(j)) * float64(p.totalWeight) / float64(t.limits.Weight))
	ahead := max(t.consensusPaidUntil.Sub(p.s.now), 0) + timeOnShare
	// The cap of twice the allowance bounds how long a burst costs the tenant its precedence.
	t.consensusPaidUntil = p.s.now.Add(min(ahead, 2*burstSteps*p.s.config.AgeStep))
}

// forfeitExcessLag charges j's tenant for any lag behind the baseline beyond creditMax. That limits how long the tenant
// can go before all others.
func (p *fairness) forfeitExcessLag(j *job) {
	t := j.tenant
	excessLag := max(p.baseline.virtualTime-creditMax.Seconds()-t.virtualTime, 0)
	deviceTime := clampDuration(excessLag * float64(t.limits.Weight) * 1e9) // the inverse of virtualCost
	p.charge(j, deviceTime.Truncate(time.Second))
}

// isWithinConsensusShare reports whether the tenant's consensus jobs are within its share, so that they go before other
// tenants' jobs.
func (p *fairness) isWithinConsensusShare(t *tenant) bool {
	return t.consensusPaidUntil.Sub(p.s.now) <= burstSteps*p.s.config.AgeStep
}

// charge adds device time to the virtual time of the job's tenant, and reorders the tenant's queues among those of the
// other tenants. A negative d is a refund.
func (p *fairness) charge(j *job, d time.Duration) {
	t := j.tenant
	cost := t.virtualCost(d)
	t.virtualTime += cost
	if j.Class == Consensus {
		t.consensusVirtualTime += cost
	}
	for c, q := range t.queues {
		if q != nil {
			p.s.classes[c].tenantQueues.update(q)
		}
	}
}

// prepay charges a new lease's predicted time in advance, up to the lease's time limit.
func (p *fairness) prepay(l *lease) {
	p.addPrepaid(l, min(l.predictRunTime(), l.timeLimit))
	p.charge(l.job, l.prepaid)
}

// addPrepaid adds d to the time that is prepaid for the lease, and to its tenant's sums. It charges nothing.
func (p *fairness) addPrepaid(l *lease, d time.Duration) {
	t := l.job.tenant
	l.prepaid += d
	t.prepaid += d
	if l.job.Class == Consensus {
		t.consensusPrepaid += d
	}
}

// refund gives back the prepaid time that a lease has not used.
func (p *fairness) refund(l *lease) {
	p.credit(l.job, l.prepaid)
	p.addPrepaid(l, -l.prepaid)
}

// credit gives device time back to the job's tenant.
//
// That can leave the tenant's virtual time below the baseline. A new tenant would start at the baseline, and wait until
// this tenant had caught up. So if this tenant has queued jobs, the baseline is lowered towards its virtual time, by at
// most the credit. With a baseline of 100, a credit that takes the tenant from 104 to 94 lowers the baseline to 94.
func (p *fairness) credit(j *job, d time.Duration) {
	t := j.tenant
	p.charge(j, -d)
	follow := func(baseline, own float64) float64 {
		lowest := baseline - t.virtualCost(d)
		return min(baseline, max(own, lowest))
	}
	if t.hasQueuedNonConsensus() {
		p.baseline.virtualTime = follow(p.baseline.virtualTime, t.virtualTime)
	}
	if j.Class == Consensus && anyQueued(t.queues[Consensus]) {
		p.baseline.consensusVirtualTime = follow(p.baseline.consensusVirtualTime, t.consensusVirtualTime)
	}
}

// settleLease makes the final charges and the refund for a lease that is about to end. A cancelled lease has been
// settled before.
func (p *fairness) settleLease(l *lease) {
	p.meterDevice(l.device)
	if l.isCancelled() {
		return
	}
	p.chargeFeed(l)
	p.refund(l)
	l.job.tenant.countLease(l.device, -1)
}

// meterDevice accounts the device's time since the last call to the lease that has been running. It is called with
// every heartbeat, and before the device's leases change.
//
// If the device's current lease is paused for a more urgent one, the preemptor, the time goes to the preemptor. The
// paused lease records the pause, so that it appears neither late nor slow.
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

// accountUsage accounts time that a live lease has had on its device. It uses up the prepaid time first, and charges
// only the excess.
func (p *fairness) accountUsage(l *lease, d time.Duration) {
	p.addDeviceTime(l.job, d)
	l.used += d
	covered := min(d, l.prepaid)
	p.addPrepaid(l, -covered)
	if d > covered {
		p.charge(l.job, d-covered)
	}
}

// addDeviceTime adds to the usage that is reported for the job's tenant. It does not affect the virtual time.
func (p *fairness) addDeviceTime(j *job, d time.Duration) { p.deviceTime[j.Tenant] += d }

// transferKillCost is called before the lease victim is killed to free a device for the consensus job j. It moves the
// charge for the discarded work, including that of a split proof's helpers, from the victim's tenant to j's tenant.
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

// chargeFeed charges the time for which a lease has waited for its client to send the witness (the feed). That time
// advances the virtual time, but is not reported as device time. chargeFeed is called just before a lease is fed or
// ends, and does nothing unless the lease is unfed.
func (p *fairness) chargeFeed(l *lease) {
	if l.isUnfed() {
		p.charge(l.job, p.s.now.Sub(l.grantedAt))
	}
}

// DeviceTime is time that devices have spent on a tenant's jobs, including work that failed or was discarded.
type DeviceTime struct {
	Tenant string
	Time   time.Duration
}

// TakeDeviceTime returns each tenant's device time since the last call, rounded to milliseconds and sorted by name.
// Running work is included up to its worker's last heartbeat.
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
