package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules for the devices that are held for a proving group, and for the jobs that wait for one. See scheduler/group_form.go.

func busy(d scheduler.DeviceView) bool { return d.Running != (scheduler.JobID{}) || len(d.Waiting) > 0 }

func held(v scheduler.View) []scheduler.DeviceView {
	return slices.DeleteFunc(slices.Clone(v.Devices), func(d scheduler.DeviceView) bool { return d.Standing != scheduler.StandingHeld })
}

// checkHolds says that a held device is idle only while another held device has a part. Otherwise, it may wait for
// the leader to lose a silent coordinator, and for two lease periods after that.
func (s *watch) checkHolds(v scheduler.View) {
	w := s.t.w
	before := s.heldIdle
	devices := held(v)
	s.heldIdle, s.held = map[scheduler.DeviceID]time.Duration{}, nil
	if len(devices) == 0 {
		return
	}
	for _, d := range devices {
		if len(s.held) > 0 && d.HeldFor == s.forming || s.forms(d.HeldFor) { // Other devices are held for a takeover.
			s.held, s.forming = append(s.held, d.ID), d.HeldFor
		}
	}
	if slices.ContainsFunc(devices, busy) {
		w.hit(seenHold)
		return
	}
	for _, d := range devices {
		since, known := before[d.ID]
		if !known {
			since = w.now
		}
		s.heldIdle[d.ID] = since
		if w.now-since > w.config.SilentAfter+2*w.config.Lease {
			w.find("%s: %s is held idle for %v, though no held device has a part", s.t.v.name, d.ID, w.now-since)
		}
	}
}

func (s *watch) forms(id scheduler.JobID) bool {
	job, _ := s.Job(id)
	return job.State == scheduler.JobQueued && job.Wait == scheduler.WaitGroup
}

// checkHeldGrant says that a held device takes only consensus jobs, and jobs that end before the last held device is free.
// The check is for a device that was held for the same job at the last audit. A step may hold any other device after a grant.
func (s *watch) checkHeldGrant(g scheduler.Grant, later []scheduler.Action) {
	w := s.t.w
	if len(g.Participants) > 1 || g.Resumes || !slices.Contains(s.held, g.Device) || !s.forms(s.forming) || w.spec(fsm.JobID(g.Job)).demand.Class == uint8(scheduler.Consensus) {
		return
	}
	// A held device may show another standing, such as a pause after a failure.
	devices := slices.DeleteFunc(s.View().Devices, func(d scheduler.DeviceView) bool { return d.HeldFor != s.forming })
	at := slices.IndexFunc(devices, func(d scheduler.DeviceView) bool { return d.ID == g.Device })
	if at < 0 {
		return
	}
	w.hit(seenBackfill)
	end := devices[at].FreeAt
	for _, a := range later { // These grants are judged by themselves.
		if next, ok := a.(scheduler.Grant); ok && next.Device == g.Device {
			end = end.Add(-next.Predicted)
		}
	}
	if !slices.ContainsFunc(devices, func(d scheduler.DeviceView) bool { return d.ID != g.Device && !d.FreeAt.Before(end) }) {
		w.find("%s: job %x keeps the held device %s busy for longer than all other held devices", s.t.v.name, g.Job[:4], g.Device)
	}
}

// checkGroupStep looks at the actions of one step.
func (s *watch) checkGroupStep(e scheduler.Event, actions []scheduler.Action) {
	if r, ok := e.(scheduler.Report); ok {
		s.noteTrouble(r)
	}
	if j, ok := e.(scheduler.WorkerJoined); ok {
		for _, r := range j.Resident {
			s.recordParticipants(r.Job, r.Participants)
		}
	}
	if slices.ContainsFunc(actions, func(a scheduler.Action) bool {
		r, ok := a.(scheduler.Revoke)
		return ok && slices.Contains(s.held, r.Device)
	}) {
		s.held = nil // The view no longer has the part by which a grant was measured.
	}
	for i, a := range actions {
		s.checkGroupAction(a)
		if g, ok := a.(scheduler.Grant); ok {
			s.checkHeldGrant(g, actions[i+1:])
			s.recordParticipants(g.Job, g.Participants)
		}
	}
	if len(s.held) > 0 && !s.forms(s.forming) {
		s.held = nil // The step has ended the holds. A later step may hold the same devices again.
	}
}

func (s *watch) recordParticipants(job scheduler.JobID, participants []scheduler.Participant) {
	for _, at := range participants {
		s.groupDevices[job] = append(remove(s.groupDevices[job], at.Device), at.Device)
	}
}

// spareDevices is how many more devices the tenant's limit allows, at most as many as a group can have.
func (s *watch) spareDevices(v scheduler.View, tenant string) int {
	if limit := s.deviceLimit(tenant); limit > 0 {
		return limit - devicesOf(v, tenant)
	}
	return participantsMax
}

// savesForGroup tells whether the tenant's limit may have no device to spare for a job, beside the group of another of its jobs.
func (s *watch) savesForGroup(v scheduler.View, tenant string, id fsm.JobID) bool {
	sp := s.t.w.spec(id)
	oversized := s.oversized(v, sp)
	return s.deviceLimit(tenant) > 0 && sp.demand.Class != uint8(scheduler.Consensus) && slices.ContainsFunc(s.liveJobs(), func(j *fsm.Job) bool {
		other := s.t.w.spec(j.ID)
		job, _ := s.Job(scheduler.JobID(j.ID))
		return other != sp && job.Tenant == tenant && job.State == scheduler.JobQueued && s.oversized(v, other) &&
			(oversized || s.spareDevices(v, tenant) <= lowest(int(other.demand.SplitProfile.Blocks), int(other.workersMax)))
	})
}

// idleGroupFor tells whether idle devices that have had no trouble hold the job together, within its limits. If a single
// device can hold the job, it must be busy for so long that the group would finish clearly sooner.
func (s *watch) idleGroupFor(v scheduler.View, idle []scheduler.DeviceView, j eagerJob) bool {
	w, sp := s.t.w, s.t.w.spec(j.ID)
	if !sp.hasSplitProfile() || sp.distrusted && !s.oversized(v, sp) {
		return false
	}
	var able []*slot
	slowest := time.Duration(0)
	for _, d := range idle {
		if o, x := s.t.joined[d.Worker], s.slot(d.ID); s.dependable(d.ID) && s.connects(o, o) {
			able, slowest = append(able, x), max(slowest, sp.timeOn(x))
		}
	}
	for _, d := range v.Devices {
		x := s.slot(d.ID)
		if uint64(x.memory) >= sp.demand.MemoryBytes && (d.Standing != "" || float64(slowest) > clearlySooner*float64(d.FreeAt.Sub(v.Now)+sp.timeOn(x))) {
			return false
		}
	}
	if sp.demand.MemoryBytes <= w.largestMemory() && s.oversized(v, sp) { // The large device may return.
		return false
	}
	spare := s.spareDevices(v, j.tenant)
	return spare > 0 && s.oneBuildHolds(sp, able, spare)
}
