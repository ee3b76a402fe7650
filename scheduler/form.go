package scheduler

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A job is oversized if no single device holds it. It then runs only in a group, also while other jobs wait.
//
// When its turn comes, the devices that will be free first are held for it. A held device finishes its parts, and
// takes only consensus jobs and jobs that are predicted to end before the last held device is free. So it stays idle
// for no longer than the parts that the other held devices have already. Only one group forms at a time, so two jobs
// never wait for each other's devices.
//
// The helpers of a long proof are also held, for at most two lease periods, while one of them takes over from a lost coordinator.

// hold keeps a device for a job.
type hold struct {
	job     *job
	expires time.Time // zero for a forming group
}

// heldFor returns the job for which the device is held, or nil.
func (s *Scheduler) heldFor(d *device) *job {
	if h := d.hold; h.job != nil && h.job.state.unproved() && (h.job == s.forming || s.now.Before(h.expires)) {
		return h.job
	}
	return nil
}

// admitsDespiteHold tells whether a hold lets the job onto the device.
func (s *Scheduler) admitsDespiteHold(d *device, j *job) bool {
	k := s.heldFor(d)
	return k == nil || k == j || j.Class == Consensus || k == s.forming && !j.attached() && !s.finish(d, j).After(s.formedAt)
}

// oversized tells whether the job can run only in a group.
func (s *Scheduler) oversized(j *job) bool {
	return j.Shape.Blocks > 1 && !s.Holds(j.MemoryBytes, j.Level)
}

// groupLimit is the most devices that can ever share the job.
func (s *Scheduler) groupLimit(j *Job) int {
	return min(s.seatsMax(j.DevicesMax), cmp.Or(s.limitsOf(j.Tenant).Devices, SeatsMax))
}

// groupHolds tells whether the devices that take work have the memory for the job together.
func (s *Scheduler) groupHolds(j *Job) bool {
	return s.roomyGroup(j, slices.DeleteFunc(slices.Clone(s.devices), (*device).withdrawn)) != nil
}

// roomyGroup returns the first candidates that have room for the job together, without any that the others make
// unnecessary. It returns nil if there are none.
func (s *Scheduler) roomyGroup(j *Job, candidates []*device) (chosen []*device) {
	limit, total := s.groupLimit(j), 0
	room := func(d *device) int { return min(s.roomOf(d, j), j.Shape.Blocks-1) }
	smallest := func() int {
		at := len(chosen) - 1
		for i, d := range slices.Backward(chosen) {
			if room(d) < room(chosen[at]) {
				at = i
			}
		}
		return at
	}
	for _, d := range candidates {
		if room(d) <= 0 || slices.ContainsFunc(chosen, d.sharesGPU) {
			continue
		}
		chosen, total = append(chosen, d), total+room(d)
		for at := smallest(); len(chosen) > limit || total-room(chosen[at]) >= j.Shape.Blocks; at = smallest() {
			total -= room(chosen[at])
			if chosen = slices.Delete(chosen, at, at+1); len(chosen) == 0 {
				return nil
			}
		}
		if total >= j.Shape.Blocks {
			return chosen
		}
	}
	return nil
}

// earliestGroup returns the devices with which the job can begin first, or nil. It avoids devices that have had trouble.
func (s *Scheduler) earliestGroup(j *job) []*device {
	type candidate struct {
		*device
		troubled int
		free     time.Time
	}
	var list []candidate
	for _, d := range s.devices {
		if k := s.heldFor(d); !s.usable(d) || d.reserved != nil || k != nil && k != j || !d.worker.reclaimAt.IsZero() {
			continue
		}
		c := candidate{device: d, free: s.freeAt(d)}
		if d.held() > 0 { // after an empty device, even if its parts are about to end
			c.free = c.free.Add(1)
		}
		if s.now.Before(d.apartUntil) || j.avoids(d) {
			c.troubled = 1
		}
		list = append(list, c)
	}
	slices.SortStableFunc(list, func(a, b candidate) int { return cmp.Or(a.troubled-b.troubled, a.free.Compare(b.free)) })
	devices := make([]*device, len(list))
	for i, c := range list {
		devices[i] = c.device
	}
	return s.roomyGroup(&j.Job, devices)
}

// placeGroup grants an oversized job to a group, or else has devices held for it if no other group is forming.
func (s *Scheduler) placeGroup(j *job) bool {
	devices := s.earliestGroup(j)
	switch {
	case devices == nil:
		j.decision = "waiting: no single device has the memory, and too few devices are available for a group"
	case len(j.helpers) > 0:
		j.decision = "waiting for the helpers of the last attempt to stop"
		s.disband(j, "the job starts again")
	case s.begins(j, devices):
		s.grantGroup(j, devices)
		return true
	case s.forming == nil || s.forming == j:
		s.holdDevices(j, devices)
	default:
		j.decision = fmt.Sprintf("waiting: no single device has the memory, and devices are being held for the group of job %s", s.forming.ID)
	}
	return false
}

func (s *Scheduler) begins(j *job, devices []*device) bool {
	return len(devices) <= j.owner.spareDevices() && (!j.attached() || s.mayFeed(j.Tenant)) &&
		!slices.ContainsFunc(devices, func(d *device) bool { return d.held() > 0 })
}

func (s *Scheduler) grantGroup(j *job, devices []*device) {
	g := s.groupOf(j, devices)
	if !j.more && !s.othersWait() {
		g = s.enlarge(j, s.withIdle(j, devices), g, g.share*(1-SeatGain))
	}
	s.takeTurn(j)
	s.served(j.Class)
	j.splits = 0 // this group may also lose its coordinator
	s.split(j, g, fmt.Sprintf("%s, split over %d devices, because no single device has the %d MiB: %s; %s",
		kind(j.RateKey, j.Class), len(g.devices), j.MemoryBytes>>20, brief(g.time(j)), s.explain(j, g)))
	s.dequeue(j)
}

func (s *Scheduler) holdDevices(j *job, devices []*device) {
	s.endHolds(j)
	s.forming, s.formedAt = j, s.now
	for _, d := range devices {
		d.hold = hold{job: j}
		if at := s.freeAt(d); at.After(s.formedAt) {
			s.formedAt = at
		}
	}
	j.holds, j.decision = true, fmt.Sprintf("waiting for a group of %d devices, because no single device has the %d MiB", len(devices), j.MemoryBytes>>20)
}

// endHolds frees the devices that are held for the job.
func (s *Scheduler) endHolds(j *job) {
	if !j.holds {
		return
	}
	for _, d := range s.devices {
		if d.hold.job == j {
			d.hold = hold{}
		}
	}
	if j.holds = false; s.forming == j {
		s.forming = nil
	}
}

// form brings the forming group up to date, and grants its job as soon as it can.
func (s *Scheduler) form() {
	j := s.forming
	if j == nil {
		return
	}
	if s.endHolds(j); s.oversized(j) {
		s.placeGroup(j)
	}
}

// starvesOwnGroup tells whether the job would take a device that its tenant's limit must leave to the tenant's forming group.
func (s *Scheduler) starvesOwnGroup(j *job) bool {
	return s.forming != nil && s.forming != j && s.forming.owner == j.owner && j.Class != Consensus && j.owner.limits.Devices > 0
}

// survivesWithout tells whether the rest of a group has the memory to finish without a helper.
func (s *Scheduler) survivesWithout(helper *lease) bool {
	j, room := helper.job, 0
	for _, l := range slices.Concat(j.leases, j.helpers) {
		if l != helper && l.split() && !l.over {
			room += l.device.room(j)
		}
	}
	return room == 0 || overload*room >= j.Shape.Blocks
}

// groupRemedy describes the largest group that would hold a job, for the end of a sentence. It is empty if no group needs less memory.
func (s *Scheduler) groupRemedy(j *Job) string {
	devices := min(s.groupLimit(j), j.Shape.Blocks)
	if devices < 2 {
		return ""
	}
	blocks := (j.Shape.Blocks + devices - 1) / devices
	if each := j.Shape.Bytes(blocks, 1); each < j.MemoryBytes {
		return fmt.Sprintf(", or have %d workers with at least %d MiB each", (j.Shape.Blocks+blocks-1)/blocks, each>>20+1)
	}
	return ""
}
