package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// The witness of an attached job is not stored in the cluster. The submitting client, called the caller, sends it to
// the worker after the job is leased to a device. This transfer is the feed. It may be slow or never finish, and the
// witness occupies the device's memory even before the proof starts. This file keeps feeds from blocking other work.
//
// The lease of an attached job has two phases:
//
//	phase   the worker                         place in the device's queue   time limit
//	unfed   has not checked the whole witness  last; others overtake it      feedTimeout
//	fed     has checked the whole witness      ahead of any unfed lease      isFedProofOverdue
//
// An unfed lease does not count as begun, so a slow feed is not mistaken for a slow device.
//
// Before placement grants a lease, it asks whether the tenant may start another feed (mayFeed), and whether a busy
// device has the memory (hasCapacityFor). Each heartbeat then calls updateFeeds, which marks leases as fed and enforces
// the time limits. A part, in the comments below, is the work that a device does under one lease.

// feedRateMin is the slowest feed, in bytes per second, that may go on while other tenants' jobs wait.
const feedRateMin = 4 << 20

// tenantFeedsMax is how many unfed leases a tenant may be granted. The feeds of one caller share its link, and
// too many at once would all be ended as too slow.
const tenantFeedsMax = 2

// isUnfed reports whether the lease is live and still waits for the witness of an attached job.
func (l *lease) isUnfed() bool { return l.job.isAttached() && !l.isFed() && !l.isCancelled() }

// unfedLease returns the device's lease that waits for its witness, or nil.
func (d *device) unfedLease() *lease {
	if at := slices.IndexFunc(d.queue, (*lease).isUnfed); at >= 0 {
		return d.queue[at]
	}
	return nil
}

// mayFeed reports whether the attached job can be granted without taking its tenant beyond tenantFeedsMax.
func (p *attachments) mayFeed(j *job) bool {
	feeds := 0
	// Reserve a feed for each job that is ahead of j in the wait for a group of devices.
	for _, k := range p.s.groups.pendingJobs {
		if k == j {
			break
		}
		if k.tenant == j.tenant && k.isAttached() {
			feeds++
		}
	}
	// Count the feeds under way. The helpers in a group get the witness from other workers, not from the caller.
	for _, d := range p.s.devices {
		if l := d.unfedLease(); l != nil && !l.isHelper() && l.job.tenant == j.tenant {
			feeds++
		}
	}
	return feeds < tenantFeedsMax
}

// enqueueLease adds a lease to the queue, before any unfed lease.
func (d *device) enqueueLease(l *lease) {
	at := slices.IndexFunc(d.queue, (*lease).isUnfed)
	if at < 0 {
		at = len(d.queue)
	}
	d.queue = slices.Insert(d.queue, at, l)
}

// fitsBesideWitnesses reports whether the device has the memory to take the job. The witnesses of all its attached jobs
// occupy memory at the same time, but only one part runs at a time. For example, two jobs with witnesses of 2 and 3 GiB
// and working memory of 8 and 6 GiB need 2 + 3 + max(8, 6) = 13 GiB. The result is true if there is no attached witness.
func (d *device) fitsBesideWitnesses(j *job) bool {
	witnessBytes, workingBytesMax := j.AttachedBytes, j.workingBytes(d)
	for _, leases := range [...][]*lease{d.queue, d.incoming} {
		for _, l := range leases {
			witnessBytes += l.job.AttachedBytes
			workingBytesMax = max(workingBytesMax, l.job.workingBytes(d))
		}
	}
	if witnessBytes == 0 {
		return true
	}
	return witnessBytes <= d.memoryBytes && workingBytesMax <= d.memoryBytes-witnessBytes
}

// workingBytes returns the memory that the job needs only while it runs on the device.
func (j *job) workingBytes(d *device) uint64 {
	bytes := j.bytesOn(d)
	return bytes - min(j.AttachedBytes, bytes)
}

// hasCapacityFor reports whether the job may queue on a device that already has leases, as far as feeds and witnesses
// are concerned.
func (p *attachments) hasCapacityFor(d *device, j *job) bool {
	if d.unfedLease() != nil {
		// A device takes one feed at a time.
		return !j.isAttached() && d.fitsBesideWitnesses(j)
	}
	// If an earlier job in this pass over the queue did not fit, the device is left to become empty for it. Later jobs
	// could otherwise delay that job for ever.
	emptyingForEarlierJob := d.noSpaceInPass == p.s.placementPass
	return d.fitsBesideWitnesses(j) && !emptyingForEarlierJob
}

// markFed records that the worker has the witness of an attached part.
func (p *attachments) markFed(l *lease) {
	if !l.isUnfed() {
		return
	}
	p.s.fairness.chargeFeed(l)
	d := l.device
	p.s.fairness.meterDevice(d)
	l.advanceFeed(feedComplete)
	p.s.counters.Feeds++
	// Move the lease ahead of any lease that is still unfed.
	d.queue = slices.DeleteFunc(d.queue, func(x *lease) bool { return x == l })
	d.enqueueLease(l)
	p.s.startNextLease(d)
}

// updateFeeds applies a heartbeat to the attached parts of a device, and cancels those whose feed or proof takes far
// too long. An attached job gets no parallel second attempt that could overtake a stuck one, so the leader enforces
// these limits itself.
func (p *attachments) updateFeeds(d *device, state DeviceState) {
	if !slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job.isAttached() }) {
		return
	}
	for _, l := range slices.Clone(d.queue) {
		if l.fence == state.Running || slices.Contains(state.Fed, l.fence) {
			p.markFed(l)
		}
		switch held := p.s.now.Sub(l.grantedAt); {
		case l.isUnfed() && held > p.feedTimeout(l.job):
			reason := fmt.Sprintf("the traces have not reached %s in %s", d.id, roundDuration(held))
			p.s.cancelLease(l, reason)
			if !l.isHelper() {
				p.requeueStalled(l, reason)
			}
		case l.isFed() && l == d.currentLease() && p.isFedProofOverdue(l):
			p.s.blame.cancelOverdue(l)
		}
	}
}

// isFedProofOverdue reports whether a running proof has exceeded its time limit by more than two lease periods.
func (p *attachments) isFedProofOverdue(l *lease) bool {
	return p.s.now.Sub(l.unblockedAt()) > l.timeLimitWithDownload()+2*p.s.config.Lease
}

// slowestFeedTime returns how long the job's witness takes to arrive at feedRateMin.
func (j *job) slowestFeedTime() time.Duration {
	seconds := float64(j.AttachedBytes) / feedRateMin
	return clampDuration(seconds * float64(time.Second))
}

// feedTime returns a cautious prediction of the duration of the job's feed. It returns 0 unless the job is attached.
func (j *job) feedTime() time.Duration {
	if !j.isAttached() {
		return 0
	}
	// Allow a second for the start, and assume the slowest tolerated rate.
	return time.Second + j.slowestFeedTime()
}

// feedTimeout returns how long a lease of the job may stay unfed. With the default configuration, a witness of 1 GiB
// gets 60 s for the caller plus 256 s at feedRateMin. It gets an hour more while no other tenant has queued jobs,
// because a slow feed then delays no other tenant.
func (p *attachments) feedTimeout(j *job) time.Duration {
	limit := p.s.config.callerWait() + j.slowestFeedTime()
	for _, c := range p.s.classes {
		tenants := c.tenantQueues.len()
		otherTenantWaits := tenants > 1 || (tenants == 1 && c.tenantQueues.first().tenant != j.tenant)
		if otherTenantWaits {
			return limit
		}
	}
	return limit + max(p.s.config.TimeLimitMax, p.s.config.circuitTimeLimit())
}

// handleFeedFailed handles the report that a witness did not arrive intact.
func (p *attachments) handleFeedFailed(l *lease, r Report) {
	reason := fmt.Sprintf("%s on %s: %s", r.Outcome, l.device.id, truncateReason(r.Reason))
	switch {
	case !l.job.isAttached(): // The job has no feed, so the failure is not its fault.
		p.s.handleUnavailable(l.job, l.device, r)
	case r.Outcome == BadFeed:
		p.s.counters.FailedFeeds++
		p.s.failJob(l.job, CodeBadFeed, reason)
	default:
		p.requeueStalled(l, reason)
	}
}

// requeueStalled handles a lease that has ended unfed. It counts an attempt, and queues the job again unless its
// attempts are used up. The job prefers another worker, in case the network is at fault, but the device is not blamed
// and does not back off.
func (p *attachments) requeueStalled(l *lease, reason string) {
	j := l.job
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	p.s.counters.FailedFeeds++
	j.blame.avoid(l.device)
	exhausted := p.s.blame.countAttempt(j)
	if exhausted {
		p.s.failJob(j, CodeFeedStalled, fmt.Sprintf("%s, attempt %d of %d", reason, j.blame.attempts, p.s.config.AttemptsMax))
		return
	}
	p.s.requeueIfNeeded(j, reason)
}
