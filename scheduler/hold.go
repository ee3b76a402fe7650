package scheduler

import (
	"slices"
	"time"
)

// hold reserves a device for a job. The zero value is no hold. There are two kinds:
//
//   - A hold for the forming group collects devices for a job that fits no single device (groups.formingJob). It lasts
//     until it is released.
//   - A hold for a takeover keeps a former helper free to replace a lost coordinator. It expires.
//
// group_form.go explains what a held device may still run, and why no job waits for ever.
type hold struct {
	job     *job
	since   time.Time // for the forming group: when the device was chosen
	expires time.Time // for a takeover; zero for the forming group
}

// heldFor returns the job for which the device is held, or nil.
func (p *groups) heldFor(d *device) *job {
	if h := d.hold; h.job != nil && (h.job == p.formingJob || p.s.now.Before(h.expires)) {
		return h.job
	}
	return nil
}

// admitsDespiteHold reports whether the job may use the device, as far as holds are concerned. If the device is held
// for another job, that depends on whether j is in the most urgent class, Consensus. "In the gap" means that j must end
// while the group still has to wait for another device (endsBeforeGroup).
//
//	the device is held for                                Consensus job   other job
//	a takeover                                            yes             no
//	a group that waits for work from before its holds     yes             in the gap
//	a group that later work has delayed for < AgeStep     yes             no
//	a group that later work has delayed for longer        in the gap      no
func (p *groups) admitsDespiteHold(d *device, j *job) bool {
	k := p.heldFor(d)
	if k == nil || k == j {
		return true
	}
	if k != p.formingJob { // The device is held for a takeover.
		return j.Class == Consensus
	}
	if j.Class == Consensus {
		return p.formingDelayedSince.IsZero() || p.s.now.Sub(p.formingDelayedSince) < p.s.config.AgeStep || p.endsBeforeGroup(d, j)
	}
	return p.formingDelayedSince.IsZero() && p.endsBeforeGroup(d, j)
}

// endsBeforeGroup reports whether a held device would finish the job while another device of the forming group is still
// busy. A device that only helps a proof which can finish without it (optionalHelper) does not count as busy.
func (p *groups) endsBeforeGroup(d *device, j *job) bool {
	end := p.s.predictFinish(d, j).Add(j.feedTime())
	return !end.After(p.formingReadyAt) && slices.ContainsFunc(p.s.devices, func(e *device) bool {
		return e.hold.job == p.formingJob && !p.s.freeAt(e).Before(end) && p.optionalHelper(e) == nil
	})
}

// holdDevices holds the devices for the job's group, which becomes the forming group. It releases the job's other
// holds, and updates formingReadyAt and formingDelayedSince.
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
	earlier := false // whether some device still has a lease from before its hold
	for _, d := range devices {
		if d.hold.job != j {
			d.hold = hold{job: j, since: p.s.now}
		}
		// Use freeAt and not emptyAt, because a lease that waits for its witness may never run.
		if at := p.s.freeAt(d); at.After(p.formingReadyAt) && p.optionalHelper(d) == nil {
			p.formingReadyAt = at
		}
		earlier = earlier || slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.grantedAt.After(d.hold.since) })
	}
	// The group counts as delayed from the moment at which none of that earlier work remains.
	if earlier {
		p.formingDelayedSince = time.Time{}
	} else if p.formingDelayedSince.IsZero() {
		p.formingDelayedSince = p.s.now
	}
}

// emptyAt predicts when the device could join a group. Unlike freeAt, it includes a lease that still waits for its
// witness, and it treats a device with only an optional helper (see optionalHelper) as empty now.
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

// stopFormingGroup frees the devices that are held for the job. It also removes the job from pendingJobs, which frees the part
// of its tenant's limit on devices that was kept for it.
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

// wouldStarveTenantGroup reports whether the job would use up a part of its tenant's limit on devices that a pending
// job of the same tenant needs for its group. A job that fits no single device is assumed to do so.
// Consensus jobs, and jobs that are pending themselves (addPending), are exempt.
func (p *groups) wouldStarveTenantGroup(j *job) bool {
	exempt := j.Class == Consensus || j.groupState.devicesNeeded != 0
	return j.tenant.limits.Devices > 0 && !exempt && slices.ContainsFunc(p.pendingJobs, func(k *job) bool {
		return k.tenant == j.tenant && (j.tenant.remainingDevices() <= k.groupState.devicesNeeded || p.isOversized(j))
	})
}

// awaitsTakeOver reports whether some former helper is held to take over from the job's coordinator.
func (p *groups) awaitsTakeOver(j *job) bool {
	return j.groupState.holdsDevices && j != p.formingJob && slices.ContainsFunc(p.s.devices, func(d *device) bool { return p.heldFor(d) == j })
}
