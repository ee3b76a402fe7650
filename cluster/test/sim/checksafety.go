package sim

import (
	"cmp"
	"slices"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// The oracle's rules that a split is as safe as a whole job: a network fault between workers fails no job, a hung
// coordinator does not hold its helpers for long, and a job's limit on workers counts all that have seen its witness.

// checkFailure says that each attempt that counts against a good job has had a cause other than the links between workers.
func (s *watch) checkFailure(f scheduler.Fail) {
	w := s.t.w
	if f.Code == scheduler.CodeProofRejected {
		s.checkRejection(f)
	}
	if sp := w.spec(fsm.JobID(f.Job)); f.Code == scheduler.CodeAttempts && sp.mishaps < w.config.AttemptsMax {
		w.violate("%s: the network fails job %x, whose devices have had only %d faults: %s", s.t.v.name, f.Job[:4], sp.mishaps, f.Reason)
	}
}

// checkRejection says that the false proofs of one worker fail no job that another worker could prove.
func (s *watch) checkRejection(f scheduler.Fail) {
	sp := s.t.w.spec(fsm.JobID(f.Job))
	if len(sp.forgers) != 1 {
		return
	}
	for _, d := range s.available(s.View()) {
		if !slices.Contains(sp.forgers[0].slots, d) && uint64(d.memory) >= sp.demand.MemoryBytes {
			s.t.w.violate("%s: the false proofs of %s fail job %x, which %s could prove: %s", s.t.v.name, sp.forgers[0].name, f.Job[:4], d.name, f.Reason)
			return
		}
	}
}

// noteLoss counts a lease that the leader has given up as a fault of its device or of its caller.
func (s *watch) noteLoss(f scheduler.Fence) {
	if at := slices.IndexFunc(s.tenures, func(t tenure) bool { return t.fence == f }); at >= 0 {
		s.t.w.spec(fsm.JobID(s.tenures[at].job)).mishaps++
	}
}

// hold is the time for which a hung coordinator has kept its helpers.
type hold struct {
	since        time.Duration
	longestPause time.Duration
	offsets      map[*member]time.Duration // by helper, how far its clock was behind when the oracle first saw it
}

// length is the time of the hold, without the pauses of the helper that was paused longest. A coordinator whose
// process runs may seem to wait for that helper.
func (h *hold) length(coordinator *member) time.Duration {
	c := coordinator.group
	for _, m := range c.parts {
		if coordinator.hang.kind == stopped || m.gone() || !m.part.IsHelper() || m.Clock() == 0 {
			continue
		}
		offset := c.w.now - m.Clock()
		if _, seen := h.offsets[m]; !seen {
			h.offsets[m] = offset
		}
		h.longestPause = max(h.longestPause, offset-h.offsets[m])
	}
	return c.w.now - h.since - h.longestPause
}

// checkHung says that the leader frees the helpers of a hung coordinator, if it hears that coordinator's worker.
func (s *watch) checkHung(v scheduler.View) {
	w, before := s.t.w, s.hung
	s.hung = map[*member]*hold{}
	for _, d := range v.Devices {
		o := s.t.joined[d.Worker]
		m := o.members[s.slot(d.ID).working]
		if m == nil || m.hang.kind == notHung || m.part.IsHelper() || d.Standing != "" || d.Running != m.part.Job {
			continue
		}
		if job, _ := s.Job(d.Running); len(job.Helpers) > 0 {
			s.hung[m] = cmp.Or(before[m], &hold{since: w.now, offsets: map[*member]time.Duration{}})
			if held := s.hung[m].length(m); held > m.hangLimit() {
				w.find("%s: the hung coordinator %s has held %d helpers of job %x for %v", s.t.v.name, d.ID, len(job.Helpers), d.Running[:4], held)
			}
		}
	}
}

// hangLimit is how long a coordinator may hang. One whose process runs may seem to be in a long step.
func (m *member) hangLimit() time.Duration {
	limit := 3 * m.group.w.config.Lease
	if m.hang.kind == stepless {
		limit += 2 * m.Whole
	}
	return limit
}

// checkWitnesses counts a worker that has got the witness of a group. A group that takes over continues the attempt.
func (o *oracle) checkWitnesses(m *member) {
	c, sp := m.group, m.group.job
	if c.witnesses == nil && m.part.Group.Resumes && m.part.Group.Open {
		c.witnesses = slices.Clone(sp.witnesses)
	}
	if !slices.Contains(c.witnesses, m.worker) {
		c.witnesses = append(c.witnesses, m.worker)
	}
	sp.witnesses = c.witnesses
	if sp.workersMax > 0 && len(c.witnesses) > int(sp.workersMax) {
		o.w.violate("%d workers have seen the witness of job %x in one attempt, but the job's limit is %d", len(c.witnesses), sp.id[:4], sp.workersMax)
	}
}

// apartFor is how long the scheduler may keep a device that has failed out of groups, and two workers apart that could not connect.
const apartFor = 10 * time.Minute

// dependable reports whether the scheduler has no reason to keep the device out of groups.
func (s *watch) dependable(id scheduler.DeviceID) bool {
	d := s.slot(id)
	return s.t.w.now >= s.troubled[id] && !d.hung
}

// connects reports whether a coordinator reaches a worker, and the scheduler has no reason to doubt that.
func (s *watch) connects(from, to *worker) bool {
	return from.hears(to) && s.t.w.now >= max(from.doubtedUntil, to.doubtedUntil)
}

// noteUnreached records a failed connection between workers. The scheduler may then keep each of them out of groups for
// about as long again as its connections have been failing.
func (w *world) noteUnreached(pair ...*worker) {
	for _, o := range remove(pair, nil) {
		o.firstUnreached = cmp.Or(o.firstUnreached, w.now)
		o.doubtedUntil = w.now + min(2*(w.now-o.firstUnreached)+w.config.Lease, apartFor)
	}
}

// noteTrouble remembers a device that has failed in a group, and all devices of a group whose proof was invalid.
func (s *watch) noteTrouble(r scheduler.Report) {
	w := s.t.w
	if r.Outcome == scheduler.Helped || r.Outcome == scheduler.Proved || r.Outcome == scheduler.Orphaned {
		return
	}
	s.troubled[r.Device] = w.now + apartFor
	if r.InvalidProof {
		w.spec(fsm.JobID(r.Job)).distrusted = true
		for _, id := range s.groupDevices[r.Job] {
			s.troubled[id] = w.now + apartFor
		}
	}
}
