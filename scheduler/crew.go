package scheduler

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// The scheduler leases the devices of a proof that is split; which of them has which shard is the
// conductor's business. Nothing that goes wrong in a crew is held against a job that one device can prove.

const (
	// splitsMax is how often a job is split: once, and once more if the conductor is lost.
	splitsMax = 2
	// apartFor is how long devices that have failed in a crew, or workers that could not reach each
	// other, get whole jobs.
	apartFor = 10 * time.Minute
)

// seat is what a lease is in a crew; nothing for a whole proof.
type seat struct {
	conducts, helps bool
	share           float64 // of the whole proof's time that it should take; 0 if that is not known
	dismissed       bool    // a helper whose conductor has reported: it has one lease's time to do so too
	forsaken        bool    // a conductor that a helper has lost
}

func (s seat) split() bool { return s.conducts || s.helps }

// whole is what the device would have taken alone; 0 if that is not known.
func (s seat) whole(took time.Duration) time.Duration {
	switch {
	case !s.split():
		return took
	case s.share == 0:
		return 0
	}
	return scale(float64(took) / s.share)
}

// split grants the job to a new group.
func (s *Scheduler) split(j *job, g *group, reason string) {
	j.division = Division{g.cut.LogShards, slices.ContainsFunc(g.devices, (*device).accelerated)}
	s.grantSeats(j, g, false, reason)
}

// resumeGroup grants the job to devices that keep the division of its last group, and any results that they have of it.
func (s *Scheduler) resumeGroup(j *job, devices []*device, reason string) {
	s.grantSeats(j, &group{devices: devices, cut: Cut{Shares: make([]int, len(devices))}}, true, reason)
}

func (s *Scheduler) grantSeats(j *job, group *group, resumes bool, reason string) {
	var seats []Seat
	j.crew, j.deserted = nil, false
	for i, d := range group.devices {
		l := s.attach(j, d, seat{conducts: i == 0, helps: i > 0, share: group.share})
		seats = append(seats, Seat{d.worker.id, d.id, l.fence, group.cut.Shares[i]})
	}
	g := s.attempt(s.leases[seats[0].Fence], "split", reason)
	g.Crew, g.Resumes, g.Division = seats, resumes, j.division
	for _, at := range seats {
		g.Worker, g.Device, g.Fence = at.Worker, at.Device, at.Fence
		s.do(g)
		g.First = false
	}
	j.splits++
	s.counters.Splits++
}

// arbitrates tells whether the device is to repeat a spoiled proof with the same steps, for a third journal. Two
// participants cannot outvote each other, and no voter repeats an attached or heavy job.
func (s *Scheduler) arbitrates(j *job, d *device) bool {
	return j.spoiled && j.splits == splitsMax && len(j.crew) == 1 && !j.avoids(d) && (j.attached() || j.Cells > AuditCellsMax) &&
		!j.alone && j.wanted == 1 && s.seats(d, j) && d.room(j) == j.Shape.Blocks
}

// vacate follows the end of a lease that has brought nothing. Helpers go with their conductor; a
// conductor without one of them may take as long as it would alone.
func (s *Scheduler) vacate(l *lease, reason string) {
	l.job.deserted = l.job.deserted || l.helps && l.device.worker.leaving()
	if l.conducts {
		if l.job.need() > 0 { // A hedge may go on.
			s.holdHelpers(l.job, 2*s.config.Lease)
		}
		s.disband(l.job, "the coordinator is gone: "+reason)
	}
	for _, c := range l.job.leases {
		if l.helps && c.conducts {
			c.share, c.predicted = 0, c.device.run(c.job)
		}
	}
}

func (s *Scheduler) disband(j *job, reason string) {
	for _, l := range j.helpers {
		s.cancel(l, reason)
	}
}

func (s *Scheduler) mayTakeOver(j *job) bool {
	return j.splits > 0 && j.splits < splitsMax && !j.alone && j.wanted == 1
}

// holdHelpers keeps other jobs off the devices that may take over from a coordinator, for at most that long.
func (s *Scheduler) holdHelpers(j *job, most time.Duration) {
	for _, id := range j.crew {
		d := s.byID[id]
		if d == nil || !s.mayTakeOver(j) || !s.worthHolding(j, d) || slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job != j }) {
			continue
		}
		if k := s.heldFor(d); k == nil || k == j {
			d.hold, j.holds = hold{job: j, expires: s.now.Add(most)}, true
		}
	}
}

// worthHolding tells whether a helper's results are worth more than its device is to the jobs that wait.
func (s *Scheduler) worthHolding(j *job, helper *device) bool {
	return s.long(j, helper) || s.oversized(j)
}

// takeOver gives a job whose conductor is lost to its helpers, who have most of it made. It waits
// for them to let their former seats go; or, early in a term, for the conductor that they still have.
func (s *Scheduler) takeOver(j *job) (placed, wait bool) {
	if !s.now.Before(s.joinUntil) && len(j.leases) == 0 && j.splits < splitsMax {
		s.disband(j, "the coordinator did not reconnect")
	}
	if !s.mayTakeOver(j) {
		return false, false
	}
	if s.othersWait() && !slices.ContainsFunc(j.crew, func(id DeviceID) bool { return s.byID[id] != nil && s.worthHolding(j, s.byID[id]) }) {
		return false, false
	}
	if slices.ContainsFunc(j.helpers, func(l *lease) bool { return s.usable(l.device) }) {
		return false, true
	}
	var crew []*device
	room := 0
	for _, id := range j.crew {
		if d := s.byID[id]; d != nil && len(crew) < min(s.seatsMax(j.DevicesMax), j.owner.spareDevices()) && s.seats(d, j) && (crew == nil || s.linked(crew[0].worker, d.worker)) {
			crew, room = append(crew, d), room+d.room(j)
		}
	}
	if crew == nil || overload*room < j.Shape.Blocks {
		if j.splits = splitsMax; s.forming != j { // their seats would be gone before another chance
			s.releaseDevices(j)
		}
		return false, false
	}
	s.resumeGroup(j, crew, "the coordinator is lost: the helpers continue with the results that they have")
	s.dequeue(j)
	return true, false
}

// conducted takes a conductor's report, and tells whether that is all there is to do about it.
func (s *Scheduler) conducted(l *lease, r Report) bool {
	j, w := l.job, l.device.worker
	reason := fmt.Sprintf("%s on %s, the coordinator: %s", r.Outcome, l.device.id, clip(r.Reason))
	maps.DeleteFunc(w.cutOff, func(_ WorkerID, until time.Time) bool { return until.Before(s.now) })
	if r.Moved { // its time says more of a helper than of itself
		l.share = 0
	}
	for _, id := range r.Unreached {
		if slices.Contains(j.crew, id) {
			w.cutOff[id.worker()], l.share = s.now.Add(apartFor), 0
		}
	}
	for _, h := range j.helpers {
		// Their reports are on the way, with their journals.
		if h.dismissed = (r.Outcome == Proved || r.Spoiled) && !slices.Contains(r.Unreached, h.device.id); !h.dismissed {
			s.cancel(h, "the coordinator has stopped")
		}
	}
	if r.Outcome != Crashed || r.Spoiled {
		j.splits = splitsMax
	}
	oversized := s.oversized(j)
	if r.Outcome != Crashed && r.Outcome != OutOfMemory && r.Outcome != TimeLimit && (r.Outcome != Declined || !oversized) {
		return false
	}
	if r.Outcome == Declined && (j.deserted || w.leaving()) { // An announced shutdown does not count.
		s.note(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
		s.again(j, reason)
		return true
	}
	j.timedOut, j.spoiled = j.timedOut || r.Outcome == TimeLimit, j.spoiled || r.Spoiled
	j.avoid(l.device)
	s.setApart(l.device.id)
	for _, id := range j.crew {
		if d := s.byID[id]; d != nil && r.Spoiled {
			j.avoid(d)
			s.setApart(id)
		}
	}
	s.note(Decision{Kind: "lost", Job: j.ID, Device: l.device.id, Fence: l.fence, Reason: reason})
	s.holdHelpers(j, 2*s.config.Lease)
	s.groupFailed(j, reason)
	return true
}

// groupFailed queues the job of a failed group again. Its next attempt is whole and has the usual limits, unless the
// job is oversized. In that case, the attempts of its groups count.
func (s *Scheduler) groupFailed(j *job, reason string) {
	if s.oversized(j) {
		if j.attempts++; j.attempts >= s.config.AttemptsMax {
			s.fail(j, CodeAttempts, fmt.Sprintf("%s; attempt %d of %d in a group, and no single device has the memory", reason, j.attempts, s.config.AttemptsMax))
			return
		}
	}
	s.again(j, reason)
}

// helped takes a helper's report.
func (s *Scheduler) helped(l *lease, r Report) {
	if r.Outcome == Helped {
		return
	}
	s.vacate(l, "")
	switch r.Outcome {
	case Crashed, OutOfMemory, Declined:
		s.setApart(l.device.id)
	case Unavailable:
		s.rest(l.device)
	}
	for _, c := range slices.Clone(l.job.leases) {
		if c.conducts && r.Outcome == Orphaned {
			c.forsaken = true
			s.holdHelpers(l.job, s.config.SilentAfter) // the leader may be about to lose the coordinator too
			s.mourn(c)
			s.releaseWorker(c.device.worker)
		}
	}
}

// mourn does not wait for the lease of a conductor that the leader and a helper have both lost.
func (s *Scheduler) mourn(l *lease) {
	if l.forsaken && !l.device.worker.connected {
		s.lose(l, "neither the leader nor any helper can reach the coordinator")
	}
}

func (s *Scheduler) setApart(id DeviceID) {
	if d := s.byID[id]; d != nil {
		d.apartUntil = s.now.Add(apartFor)
	}
}

// audited blames who is shown to be wrong. That clears the others.
func (s *Scheduler) audited(e Audited) {
	for _, id := range e.False {
		s.accuse(id, id.worker(), "its result for a step differs from the reference result of the same build")
	}
	for _, id := range e.Crew {
		if d := s.byID[id]; d != nil && len(e.False) > 0 {
			d.apartUntil = time.Time{}
		}
	}
}

// recall takes a helper back for each job that finds no device: for a more urgent one always, for
// another while more than half of the helper's work is to come.
func (s *Scheduler) recall() {
	wanted := s.waiting()
	if wanted == 0 || s.now.Before(s.holdUntil) {
		return
	}
	for _, d := range s.devices {
		if len(d.queue) > 0 && d.queue[0].helps && d.queue[0].over && s.usable(d) {
			wanted--
		}
	}
	for _, d := range s.devices {
		l := d.head()
		if l == nil {
			l = d.unfed()
		}
		if wanted <= 0 || l == nil || !l.helps || l.dismissed || !s.usable(d) {
			continue
		}
		if slices.ContainsFunc(s.classes[:], func(c *class) bool { return c.jobs.len() > 0 && s.displaces(c.jobs.first(), l) }) {
			const reason = "another job is waiting for the device"
			s.counters.Recalls++
			s.note(Decision{Kind: "recall", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: reason})
			s.cancel(l, reason)
			wanted--
		}
	}
}

// displaces tells whether a job that waits is to have a helper's device.
func (s *Scheduler) displaces(j *job, helper *lease) bool {
	if j == helper.job && s.waiting() == 1 || !s.suits(helper.device, j) || !j.owner.mayUse(helper.device) {
		return false
	}
	if !s.survivesWithout(helper) || s.oversized(helper.job) && j.Class != Consensus {
		return false
	}
	return j.Class < helper.job.Class || !helper.begun || helper.remaining(s.now) > helper.predicted/2
}

// relieveHelpers frees those of a conductor that is late even for a whole proof, if no device is left to
// hedge it. It has a lease's time beyond that: a first prediction may be far off. A conductor that
// lacks the memory for the whole proof keeps its helpers.
func (s *Scheduler) relieveHelpers() {
	for _, d := range s.devices {
		l := d.head()
		if l == nil || !l.conducts || !l.begun || len(l.job.leases) > 1 || !d.fits(l.job) {
			continue
		}
		if s.now.Sub(l.start) > s.patience(d.run(l.job))+s.config.Lease && s.idleFor(l.job) == nil {
			s.disband(l.job, "the coordinator is late")
		}
	}
}
