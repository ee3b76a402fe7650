package scheduler

import (
	"slices"
	"time"
)

// hold keeps a device for a job. See group_form.go for the bounds.
type hold struct {
	job     *job
	since   time.Time // of a forming group: when the device was chosen
	expires time.Time // zero for a forming group
}

// heldFor returns the job for which the device is held, or nil.
func (p *groups) heldFor(d *device) *job {
	if h := d.hold; h.job != nil && (h.job == p.formingJob || p.s.now.Before(h.expires)) {
		return h.job
	}
	return nil
}

// admitsDespiteHold reports whether the hold on a device, if it has any, lets the job onto it.
func (p *groups) admitsDespiteHold(d *device, j *job) bool {
	k := p.heldFor(d)
	if k == nil || k == j {
		return true
	}
	if k != p.formingJob {
		return j.Class == Consensus
	}
	if j.Class == Consensus {
		return p.formingDelayedSince.IsZero() || p.s.now.Sub(p.formingDelayedSince) < p.s.config.AgeStep || p.endsBeforeGroup(d, j)
	}
	return p.formingDelayedSince.IsZero() && p.endsBeforeGroup(d, j)
}

// endsBeforeGroup reports whether a held device would finish the job while another device of the forming group is still busy.
func (p *groups) endsBeforeGroup(d *device, j *job) bool {
	end := p.s.predictFinish(d, j).Add(j.feedTime())
	return !end.After(p.formingReadyAt) && slices.ContainsFunc(p.s.devices, func(e *device) bool {
		return e.hold.job == p.formingJob && !p.s.freeAt(e).Before(end) && p.optionalHelper(e) == nil
	})
}

// holdDevices holds the devices for the job's group, which becomes the forming group.
func (p *groups) holdDevices(j *job, devices []*device) {
	for _, d := range p.s.devices {
		if d.hold.job == j && (p.formingJob != j || !slices.Contains(devices, d)) {
			d.hold = hold{}
		}
	}
	p.formingJob = j
	p.formingReadyAt = p.s.now
	j.groupState.holdsDevices = true
	earlier := false // some device has a part from before its hold
	for _, d := range devices {
		if d.hold.job != j {
			d.hold = hold{job: j, since: p.s.now}
		}
		if at := p.s.freeAt(d); at.After(p.formingReadyAt) && p.optionalHelper(d) == nil { // A part that waits for its witness may never run.
			p.formingReadyAt = at
		}
		earlier = earlier || slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.grantedAt.After(d.hold.since) })
	}
	if earlier {
		p.formingDelayedSince = time.Time{}
	} else if p.formingDelayedSince.IsZero() {
		p.formingDelayedSince = p.s.now
	}
}

// emptyAt is like freeAt, but includes a part that still waits for its witness.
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

// releaseDevices frees the devices that are held for the job.
func (p *groups) releaseDevices(j *job) {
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

// endHolds frees the devices that are held for the job, and the part of its tenant's limit that is kept for it.
func (p *groups) endHolds(j *job) {
	p.releaseDevices(j)
	if j.groupState.devicesNeeded > 0 {
		j.groupState.devicesNeeded, p.pendingJobs = 0, slices.DeleteFunc(p.pendingJobs, func(k *job) bool { return k == j })
	}
}

// addPending records that the job's turn has come, and how many devices its group needs.
func (p *groups) addPending(j *job, devices int) {
	if j.groupState.devicesNeeded == 0 {
		p.pendingJobs = append(p.pendingJobs, j)
	}
	j.groupState.devicesNeeded = devices
}

// wouldStarveTenantGroup reports whether the job would take a device that its tenant's limit must leave to another job's group.
func (p *groups) wouldStarveTenantGroup(j *job) bool {
	return j.tenant.limits.Devices > 0 && j.Class != Consensus && j.groupState.devicesNeeded == 0 && slices.ContainsFunc(p.pendingJobs, func(k *job) bool {
		return k.tenant == j.tenant && (j.tenant.remainingDevices() <= k.groupState.devicesNeeded || p.isOversized(j))
	})
}

// awaitsTakeOver reports whether some former helper is held to take over from the job's coordinator.
func (p *groups) awaitsTakeOver(j *job) bool {
	return j.groupState.holdsDevices && j != p.formingJob && slices.ContainsFunc(p.s.devices, func(d *device) bool { return p.heldFor(d) == j })
}
