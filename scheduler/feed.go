package scheduler

import (
	"fmt"
	"slices"
	"time"
)

// An unfed lease waits for its witness at the end of its device's queue. It has not begun, so the feed is
// never taken for the device's slowness. Other parts overtake it, as far as they fit beside the witness.

// feedRateMin is the slowest feed, in bytes a second, that may go on while other tenants' jobs wait.
const feedRateMin = 4 << 20

// tenantFeedsMax is how many unfed leases a tenant may be granted. The feeds of one caller share its link, and
// too many at once would all be ended as too slow.
const tenantFeedsMax = 2

func (l *lease) isUnfed() bool { return l.job.isAttached() && !l.isFed() && !l.isCancelled() }

// unfedLease is the device's lease that waits for its witness, or nil.
func (d *device) unfedLease() *lease {
	if at := slices.IndexFunc(d.queue, (*lease).isUnfed); at >= 0 {
		return d.queue[at]
	}
	return nil
}

// mayFeed reports whether the tenant may be granted this attached job. One feed is kept for each of its jobs whose
// turn for a group has come earlier.
func (p *attachments) mayFeed(j *job) bool {
	feeds := 0
	for _, k := range p.s.groups.pendingJobs {
		if k == j {
			break
		}
		if k.tenant == j.tenant && k.isAttached() {
			feeds++
		}
	}
	for _, d := range p.s.devices {
		if l := d.unfedLease(); l != nil && !l.isHelper() && l.job.tenant == j.tenant {
			feeds++
		}
	}
	return feeds < tenantFeedsMax
}

// enqueueLease adds a lease to the queue, before any that is unfed.
func (d *device) enqueueLease(l *lease) {
	at := slices.IndexFunc(d.queue, (*lease).isUnfed)
	if at < 0 {
		at = len(d.queue)
	}
	d.queue = slices.Insert(d.queue, at, l)
}

// fitsBesideWitnesses tells whether the job, and each part that the device holds, has its memory while the
// witnesses of all other attached parts wait in the device.
func (d *device) fitsBesideWitnesses(j *job) bool {
	witnesses, rest := j.AttachedBytes, j.workingBytes(d)
	for _, leases := range [...][]*lease{d.queue, d.incoming} {
		for _, l := range leases {
			witnesses, rest = witnesses+l.job.AttachedBytes, max(rest, l.job.workingBytes(d))
		}
	}
	return witnesses == 0 || witnesses <= d.memoryBytes && rest <= d.memoryBytes-witnesses
}

// workingBytes is the memory that the job needs only while it runs on the device.
func (j *job) workingBytes(d *device) uint64 {
	bytes := j.bytesOn(d)
	return bytes - min(j.AttachedBytes, bytes)
}

// hasCapacityFor reports whether feeds allow the job on a device that is not empty. A device takes one feed at a time. If an
// earlier job did not fit, the device must become empty first, or later jobs could delay that job for ever. The device
// does not stay idle during a feed.
func (p *attachments) hasCapacityFor(d *device, j *job) bool {
	if d.unfedLease() != nil {
		return !j.isAttached() && d.fitsBesideWitnesses(j)
	}
	return d.fitsBesideWitnesses(j) && d.noSpaceInPass != p.s.placementPass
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
	d.queue = slices.DeleteFunc(d.queue, func(x *lease) bool { return x == l })
	d.enqueueLease(l)
	p.s.startNextLease(d)
}

// updateFeeds reads a heartbeat for the attached parts of a device. Such a part is never hedged, so it is ended here if
// it takes far too long, whatever the worker reports.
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
		case l.isFed() && l == d.currentLease() && p.s.now.Sub(l.unblockedAt()) > l.timeLimitWithDownload()+2*p.s.config.Lease:
			p.s.blame.cancelOverdue(l)
		}
	}
}

// feedTime is a cautious prediction of how long the job's feed takes. It is 0 unless the job is attached.
func (j *job) feedTime() time.Duration {
	if !j.isAttached() {
		return 0
	}
	return time.Second + clampDuration(float64(j.AttachedBytes)/feedRateMin*1e9)
}

// feedTimeout is how long a lease of the job may stay unfed.
func (p *attachments) feedTimeout(j *job) time.Duration {
	limit := p.s.config.callerWait() + clampDuration(float64(j.AttachedBytes)/feedRateMin*1e9)
	for _, c := range p.s.classes {
		if c.tenantQueues.len() > 1 || c.tenantQueues.len() == 1 && c.tenantQueues.first().tenant != j.tenant {
			return limit
		}
	}
	return limit + max(p.s.config.TimeLimitMax, p.s.config.circuitTimeLimit())
}

// handleFeedFailed handles the report that a witness did not arrive intact.
func (p *attachments) handleFeedFailed(l *lease, r Report) {
	reason := fmt.Sprintf("%s on %s: %s", r.Outcome, l.device.id, truncateReason(r.Reason))
	switch {
	case !l.job.isAttached():
		p.s.handleUnavailable(l.job, l.device, r)
	case r.Outcome == BadFeed:
		p.s.counters.FailedFeeds++
		p.s.failJob(l.job, CodeBadFeed, reason)
	default:
		p.requeueStalled(l, reason)
	}
}

// requeueStalled queues a job again whose lease has ended unfed. The job prefers another worker, in case the network
// is at fault, but the device is neither blamed nor rested.
func (p *attachments) requeueStalled(l *lease, reason string) {
	j := l.job
	p.s.recordDecision(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	p.s.counters.FailedFeeds++
	j.blame.avoid(l.device)
	if p.s.blame.countAttempt(j) {
		p.s.failJob(j, CodeFeedStalled, fmt.Sprintf("%s, attempt %d of %d", reason, j.blame.attempts, p.s.config.AttemptsMax))
		return
	}
	p.s.requeueIfNeeded(j, reason)
}
