package scheduler

import (
	"slices"
	"time"
)

// hold keeps a device for a job. See form.go for the bounds.
type hold struct {
	job     *job
	since   time.Time // of a forming group: when the device was chosen
	expires time.Time // zero for a forming group
}

// heldFor returns the job for which the device is held, or nil.
func (s *Scheduler) heldFor(d *device) *job {
	if h := d.hold; h.job != nil && (h.job == s.forming || s.now.Before(h.expires)) {
		return h.job
	}
	return nil
}

// admitsDespiteHold tells whether a hold lets the job onto the device.
func (s *Scheduler) admitsDespiteHold(d *device, j *job) bool {
	k := s.heldFor(d)
	if k == nil || k == j {
		return true
	}
	if k != s.forming {
		return j.Class == Consensus
	}
	inTime := !j.attached() && !s.finish(d, j).After(s.formedAt)
	if j.Class == Consensus {
		return inTime || s.delayed.IsZero() || s.now.Sub(s.delayed) < s.config.AgeStep
	}
	return inTime && s.delayed.IsZero()
}

// holdDevices makes the devices those of the forming group.
func (s *Scheduler) holdDevices(j *job, devices []*device) {
	for _, d := range s.devices {
		if d.hold.job == j && (s.forming != j || !slices.Contains(devices, d)) {
			d.hold = hold{}
		}
	}
	s.forming, s.formedAt, j.holds = j, s.now, true
	earlier := false // some device has a part from before its hold
	for _, d := range devices {
		if d.hold.job != j {
			d.hold = hold{job: j, since: s.now}
		}
		if at := s.freeAt(d); at.After(s.formedAt) { // A part that waits for its witness may never run.
			s.formedAt = at
		}
		earlier = earlier || slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.granted.After(d.hold.since) })
	}
	if earlier {
		s.delayed = time.Time{}
	} else if s.delayed.IsZero() {
		s.delayed = s.now
	}
}

// emptyAt is like freeAt, but includes a part that still waits for its witness.
func (s *Scheduler) emptyAt(d *device) time.Time {
	at := s.freeAt(d)
	if l := d.unfed(); l != nil {
		return at.Add(l.predict())
	}
	return at
}

// releaseDevices frees the devices that are held for the job.
func (s *Scheduler) releaseDevices(j *job) {
	if !j.holds {
		return
	}
	for _, d := range s.devices {
		if d.hold.job == j {
			d.hold = hold{}
		}
	}
	if j.holds = false; s.forming == j {
		s.forming, s.delayed = nil, time.Time{}
	}
}

// endHolds frees the devices that are held for the job, and the part of its tenant's limit that is kept for it.
func (s *Scheduler) endHolds(j *job) {
	if s.releaseDevices(j); j.gathers > 0 {
		j.gathers, s.gathering = 0, slices.DeleteFunc(s.gathering, func(k *job) bool { return k == j })
	}
}

// gather records that the job's turn has come, and that its group needs so many devices.
func (s *Scheduler) gather(j *job, devices int) {
	if j.gathers == 0 {
		s.gathering = append(s.gathering, j)
	}
	j.gathers = devices
}

// starvesOwnGroup tells whether the job would take a device that its tenant's limit must leave to another job's group.
func (s *Scheduler) starvesOwnGroup(j *job) bool {
	return j.owner.limits.Devices > 0 && j.Class != Consensus && j.gathers == 0 && slices.ContainsFunc(s.gathering, func(k *job) bool {
		return k.owner == j.owner && (j.owner.spareDevices() <= k.gathers || s.oversized(j))
	})
}

// awaitsTakeOver tells whether some former helper is held to take over from the job's coordinator.
func (s *Scheduler) awaitsTakeOver(j *job) bool {
	return j.holds && j != s.forming && slices.ContainsFunc(s.devices, func(d *device) bool { return s.heldFor(d) == j })
}
