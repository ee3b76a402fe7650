package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// The queued jobs have the first right to a device. This file tells the groups which jobs those are, and which devices
// they would take.

// waitingJobs returns the first job of each flow, ordered by class and then by the tenants' turns. It returns at most
// flowsTriedMax jobs, and omits those in Scheduler.blockedQueues.
func (p *groups) waitingJobs() (jobs []*job) {
	for _, c := range p.s.classes {
		queues := slices.Clone(c.tenantQueues.items)
		slices.SortFunc(queues, func(a, b *tenantQueue) int {
			return cmp.Or(cmp.Compare(a.virtualTime(), b.virtualTime()), cmp.Compare(a.tenant.name, b.tenant.name))
		})
		for _, q := range queues {
			for _, f := range q.flows {
				if len(jobs) < flowsTriedMax {
					jobs = append(jobs, f.jobs.first())
				}
			}
		}
	}
	return jobs
}

// wouldTakeDevice reports whether a waiting job would be granted the device if that were idle.
func (p *groups) wouldTakeDevice(j *job, d *device) bool {
	return p.s.allows(forDisplace, j, d) && p.lacksOnlyDevices(j)
}

// lacksOnlyDevices reports whether a free device is all that the queued job is waiting for.
func (p *groups) lacksOnlyDevices(j *job) bool {
	if j.isAttached() && !p.s.attachments.mayFeed(j) { // The submitting program may not send the witness yet.
		return false
	}
	yieldsToOwnTenant := p.wouldStarveTenantGroup(j) // A job that gathers a group needs the rest of the tenant's limit.
	return !yieldsToOwnTenant && !p.deferForCoordinator(j) && !p.awaitsTakeOver(j)
}

// prefersToWait reports whether the job would wait for a faster device even if this device were idle. busyAt is the
// result of chooseDevice.
func (p *groups) prefersToWait(j *job, d *device, busyAt time.Time) bool {
	return p.s.betterToWait(j, d, p.s.now.Add(d.predictRunTime(j)), busyAt)
}

// finishingSoonCount counts the devices that are about to become free, and for which the job should wait instead of
// displacing a helper. Only a long job waits in this way. A short job may pause a helper at once.
func (p *groups) finishingSoonCount(j *job) (devices int) {
	for _, d := range p.s.devices {
		// last is the work after which the device is available: its only lease, or the one for which it has paused another.
		last := d.preemptor()
		if d.leaseCount() == 1 {
			last = d.currentLease()
		}
		if last == nil || last.isSplit() || d.predictRunTime(j) <= longPartThreshold {
			continue
		}
		// The work is about to end if its predicted end is within pauseAfter of now. left is negative if it is overdue.
		if left := last.predictRunTime() - p.s.now.Sub(last.grantedAt); left.Abs() <= pauseAfter && p.wouldTakeDevice(j, d) {
			devices++
		}
	}
	return devices
}
