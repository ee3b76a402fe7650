package scheduler

import (
	"slices"
	"time"
)

// A job that fits no single device needs a group of devices, a coordinator and its helpers, that are all free at once.
// In a busy cluster that might never happen, so the scheduler holds (reserves) the devices while they finish their
// work. Only one group is collected at a time: the forming group, whose job is groups.formingJob. group_form.go chooses
// its devices, and this file records the holds.
//
// A held device need not stay idle. Suppose that the group needs A, which is free now, and B, which is busy for 60 s. A
// may run a job of 30 s meanwhile (a backfill), but not an ordinary job of 90 s. If the backfill overruns and is still
// running when B finishes, the group is "delayed": it now waits only for work that was admitted during the holds.

// hold reserves a device for a job. The zero value is no hold. There are two kinds:
//
//   - A hold for the forming group lasts until it is released.
//   - A hold for a takeover keeps a former helper free to replace a lost coordinator. It expires.
type hold struct {
	job     *job
	since   time.Time // for the forming group: when the device was chosen
	expires time.Time // for a takeover; zero for the forming group
}

// heldFor returns the job for which the device is held, or nil.
func (p *groups) heldFor(d *device) *job {
	h := d.hold
	if h.job == nil {
		return nil
	}
	if h.job == p.formingJob || p.s.now.Before(h.expires) {
		return h.job
	}
	return nil
}

// admitsDespiteHold reports whether the job may use the device, as far as holds are concerned. The scheduler asks before
// it places a job on a device.
//
// New jobs must not delay the forming group for ever, so a device that is held for it admits fewer and fewer of them:
//
//	the group is                Consensus (most urgent) jobs   other jobs
//	not delayed                 all                            if endsBeforeGroup
//	delayed                     all                            none
//	delayed for Config.AgeStep  if endsBeforeGroup             none
func (p *groups) admitsDespiteHold(d *device, j *job) bool {
	holder := p.heldFor(d)
	if holder == nil || holder == j {
		return true
	}
	if holder != p.formingJob { // The device is held for a takeover.
		return j.Class == Consensus
	}
	delayed := !p.formingDelayedSince.IsZero()
	if j.Class != Consensus {
		return !delayed && p.endsBeforeGroup(d, j)
	}
	if delayed && p.s.now.Sub(p.formingDelayedSince) >= p.s.config.AgeStep {
		return p.endsBeforeGroup(d, j)
	}
	return true
}

// endsBeforeGroup reports whether the job would fit into the time for which a held device has to wait anyway. That is so
// if some device of the forming group stays busy until the job's predicted end. A device that only helps a proof which
// can finish without it (optionalHelper) does not count as busy, because the group can take it at once.
func (p *groups) endsBeforeGroup(d *device, j *job) bool {
	end := p.s.predictFinish(d, j).Add(j.feedTime()) // feedTime is the time to receive the witness from the caller.
	if end.After(p.formingReadyAt) {
		return false
	}
	return slices.ContainsFunc(p.s.devices, func(other *device) bool {
		busyUntilEnd := other.hold.job == p.formingJob && !p.s.freeAt(other).Before(end)
		return busyUntilEnd && p.optionalHelper(other) == nil
	})
}

// holdDevices holds the devices for the job's group, which becomes the forming group. It releases the job's other
// holds. It updates formingReadyAt, when all the devices should be free, and formingDelayedSince (admitsDespiteHold).
func (p *groups) holdDevices(j *job, devices []*device) {
	for _, d := range p.s.devices {
		// Release the job's holds for a takeover, and its holds on devices that are no longer chosen.
		if d.hold.job == j && (p.formingJob != j || !slices.Contains(devices, d)) {
			d.hold = hold{}
		}
	}
	p.formingJob = j
	p.formingReadyAt = p.s.now
	j.groupState.holdsDevices = true
	awaitsEarlierWork := false
	for _, d := range devices {
		if d.hold.job != j {
			d.hold = hold{job: j, since: p.s.now}
		}
		// Use freeAt and not emptyAt, because a lease that waits for its witness may never run.
		if at := p.s.freeAt(d); at.After(p.formingReadyAt) && p.optionalHelper(d) == nil {
			p.formingReadyAt = at
		}
		awaitsEarlierWork = awaitsEarlierWork || d.hasLeaseFromBeforeHold()
	}
	// The group counts as delayed from the moment at which no work from before the holds remains.
	if awaitsEarlierWork {
		p.formingDelayedSince = time.Time{}
	} else if p.formingDelayedSince.IsZero() {
		p.formingDelayedSince = p.s.now
	}
}

// hasLeaseFromBeforeHold reports whether the device still has work that it already had when its hold began.
func (d *device) hasLeaseFromBeforeHold() bool {
	return slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.grantedAt.After(d.hold.since) })
}

// emptyAt predicts when the device could join a group. It differs from freeAt in two cases:
//
//   - A device that only helps a proof which can finish without it (optionalHelper) could join now.
//   - A lease whose caller has yet to send the witness (unfedLease) adds its run time, which freeAt leaves out.
func (p *groups) emptyAt(d *device) time.Time {
	if p.optionalHelper(d) != nil {
		return p.s.now
	}
	at := p.s.freeAt(d)
	if l := d.unfedLease(); l != nil {
		return at.Add(l.predictRunTime())
	}
	return at
}

// releaseHolds frees the devices that are held for the job.
func (p *groups) releaseHolds(j *job) {
	if !j.groupState.holdsDevices {
		return
	}
	for _, d := range p.s.devices {
		if d.hold.job == j {
			d.hold = hold{}
		}
	}
	j.groupState.holdsDevices = false
	if p.formingJob == j {
		p.formingJob, p.formingDelayedSince = nil, time.Time{}
	}
}

// stopFormingGroup frees the devices that are held for the job. It also removes the job from pendingJobs, so that
// the tenant's other jobs no longer wait for its sake (wouldStarveTenantGroup).
func (p *groups) stopFormingGroup(j *job) {
	p.releaseHolds(j)
	if j.groupState.devicesNeeded > 0 {
		j.groupState.devicesNeeded = 0
		p.pendingJobs = slices.DeleteFunc(p.pendingJobs, func(k *job) bool { return k == j })
	}
}

// addPending records that the job's turn in the queue has come, and how many devices its group needs.
func (p *groups) addPending(j *job, devices int) {
	if j.groupState.devicesNeeded == 0 {
		p.pendingJobs = append(p.pendingJobs, j)
	}
	j.groupState.devicesNeeded = devices
}

// wouldStarveTenantGroup reports whether the job must wait for the sake of a pending job (see addPending) of its tenant.
// Holds reserve devices, but a group must also fit under the tenant's limit on devices, which small jobs could keep
// exhausted. For example, if the limit is 4 and the group needs 3, the tenant's small jobs may use only one device.
// Consensus jobs are exempt.
func (p *groups) wouldStarveTenantGroup(j *job) bool {
	hasLimit := j.tenant.limits.Devices > 0
	isPending := j.groupState.devicesNeeded != 0
	if !hasLimit || isPending || j.Class == Consensus {
		return false
	}
	for _, pending := range p.pendingJobs {
		if pending.tenant != j.tenant {
			continue
		}
		noDeviceToSpare := j.tenant.remainingDevices() <= pending.groupState.devicesNeeded
		if noDeviceToSpare || p.isOversized(j) { // A job that needs a group itself is assumed to take too many.
			return true
		}
	}
	return false
}

// awaitsTakeOver reports whether some former helper is held to take over from the job's coordinator.
func (p *groups) awaitsTakeOver(j *job) bool {
	hasTakeoverHolds := j.groupState.holdsDevices && j != p.formingJob
	return hasTakeoverHolds && slices.ContainsFunc(p.s.devices, func(d *device) bool { return p.heldFor(d) == j })
}
