package sim

import (
	"cmp"
	"slices"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
	"rpp-node/scheduler/splitmodel"
)

// The oracle's rule that no device stays idle while a running proof would finish clearly sooner with it. The oracle
// predicts from the true speeds and the true progress, and assumes the best of the present group and the worst of the larger group.

const (
	// A proof finishes clearly sooner if it needs at most clearlySooner of its time, and saves at least savingMin.
	clearlySooner = 0.7
	savingMin     = 20 * time.Second
)

// outlook is the state of a running proof.
type outlook struct {
	job       *spec
	fractions splitmodel.WorkFractions
	lead      *worker
	device    *slot // of the coordinator
	step      int
	left      float64 // the fraction of that step
	// participantCount counts the devices that have the proof, and witnesses the workers that have ever taken part.
	participantCount, witnesses int
	// fastest and slowest are the participants' times for the whole proof.
	fastest, slowest time.Duration
	// jobLeft is the time until the first attempt of the job ends, without further devices.
	jobLeft time.Duration
}

// outlookOf describes the proof that a device coordinates, or proves whole. It returns false if the device has no such
// part, or if something holds the proof up that more devices would not change.
func (w *world) outlookOf(o *worker, d *slot) (_ outlook, ok bool) {
	p := d.working
	if p == nil || p.IsHelper() || !o.alive() || o.reclaimed || d.slow > 1 {
		return outlook{}, false
	}
	sp := w.spec(p.Job)
	if m := o.members[p]; m != nil {
		return m.group.outlook(), m.works() && m.group.proof.Begun() && m.group.ending.err == nil
	}
	if p != d.part || d.ending.err != nil || sp.closedOn(d) {
		return outlook{}, false
	}
	whole := d.ending.result.Usage.Wall
	at := outlook{job: sp, fractions: sp.workFractions(5), lead: o, device: d, participantCount: 1, witnesses: 1, fastest: whole, slowest: whole}
	for done := 1 - float64(d.ends-w.now)/float64(whole); at.step < splitmodel.QueryStep; at.step++ {
		part := at.fractions.EvenPart(at.step, 1)
		at.left = 1 - done/part
		if done < part {
			break
		}
		done -= part
	}
	return at, true
}

func (c *group) outlook() outlook {
	at := outlook{
		job: c.job, fractions: c.proof.Fractions, lead: c.lead.worker, device: c.lead.slot,
		witnesses: max(len(c.lead.part.Participants()), len(c.witnesses)), fastest: c.lead.Whole,
	}
	at.step, at.left = c.proof.Progress()
	for _, m := range c.parts {
		if !m.gone() {
			whole := cmp.Or(m.Whole, c.lead.Whole)
			at.participantCount = at.participantCount + 1
			at.fastest = min(at.fastest, whole)
			at.slowest = max(at.slowest, whole)
		}
	}
	return at
}

// remaining is how long the proof takes with more devices, the slowest of which needs whole for the whole proof.
// They own shards from the first step that begins after they have warmed up.
func (at *outlook) remaining(more int, whole time.Duration) time.Duration {
	participantCount, slowest := at.participantCount+more, float64(max(whole, at.slowest))
	warm := float64(at.device.transferTime(at.job.statement.WitnessBytes))
	warm += slowest * (at.fractions.Repeated + at.fractions.Extension*float64(divideUp(at.fractions.Blocks, participantCount))/float64(at.fractions.Blocks))
	total := float64(at.fastest) * at.left * at.fractions.EvenPart(at.step, at.participantCount)
	shared := false
	for step := at.step + 1; step < splitmodel.QueryStep; step++ {
		shared = shared || total >= warm && step < splitmodel.SettledStep
		if more > 0 && shared {
			total += slowest * at.fractions.EvenPart(step, participantCount)
		} else {
			total += float64(at.fastest) * at.fractions.EvenPart(step, at.participantCount)
		}
	}
	if more > 0 && at.participantCount == 1 { // A proof without helpers sends no quotient.
		total += float64(at.device.transferTime(at.job.demand.SplitProfile.WireBytes))
	}
	return time.Duration(total)
}

// checkIdle applies the rule to the devices that are idle at an audit.
func (s *watch) checkIdle(v scheduler.View, idle []scheduler.DeviceView) {
	w, before := s.t.w, s.understaffed
	s.understaffed = map[fsm.JobID]time.Duration{}
	if len(idle) == 0 || w.mixed == nil || w.config.NoGrowth {
		return
	}
	for _, at := range s.runningAttempts(v) {
		if more, with := s.helpFor(v, idle, &at); more > 0 {
			since := cmp.Or(before[at.job.id], w.now)
			s.understaffed[at.job.id] = since
			if w.now-since > w.config.JoinGrace+w.config.Lease {
				w.find("%s: %d devices stay idle, though job %x on %s would end in %v with them, instead of %v",
					s.t.v.name, more, at.job.id[:4], at.device.name, with.Round(time.Second), at.jobLeft.Round(time.Second))
			}
		}
	}
}

// runningAttempts returns an outlook for each running attempt whose worker the leader hears.
func (s *watch) runningAttempts(v scheduler.View) (list []outlook) {
	for _, d := range v.Devices {
		o := s.t.joined[d.Worker]
		if d.Running == (scheduler.JobID{}) || !o.hasSession() {
			continue
		}
		at, ok := s.t.w.outlookOf(o, s.slot(d.ID))
		if !ok || at.job.id != fsm.JobID(d.Running) {
			continue
		}
		at.jobLeft = at.remaining(0, 0)
		list = append(list, at)
	}
	helped := map[*spec]bool{}
	for i := range list {
		at := &list[i]
		helped[at.job] = helped[at.job] || at.participantCount > 1
		for _, other := range list {
			if other.job == at.job {
				at.jobLeft = min(at.jobLeft, other.jobLeft)
			}
		}
	}
	// The end of a job is unknown while its helpers work for an attempt that has no outlook.
	return slices.DeleteFunc(list, func(at outlook) bool {
		job, _ := s.Job(scheduler.JobID(at.job.id))
		return len(job.Devices) > 1 && len(job.Helpers) > 0 && !helped[at.job]
	})
}

// helpFor returns how many of the idle devices would let the proof finish clearly sooner, and its time with them. It returns 0 if
// no number of them would.
func (s *watch) helpFor(v scheduler.View, idle []scheduler.DeviceView, at *outlook) (more int, with time.Duration) {
	w := s.t.w
	sp := at.job
	alone := at.jobLeft
	job, _ := s.Job(scheduler.JobID(sp.id))
	if alone < savingMin || sp.blocksOn(at.device) == 0 || sp.distrusted || s.savesForGroup(v, job.Tenant, sp.id) {
		return 0, 0
	}
	most := min(w.config.SplitMax-at.participantCount, s.spareDevices(v, job.Tenant)-s.keptForGroups(v, job.Tenant))
	if sp.workersMax > 0 {
		most = min(most, int(sp.workersMax)-at.witnesses)
	}
	var able []*slot
	for _, d := range idle {
		if o := s.t.joined[d.Worker]; o.build == at.lead.build && s.dependable(d.ID) && s.connects(at.lead, o) {
			x := s.slot(d.ID)
			if !x.gpu || o.addsGPU(x, sp, able) {
				able = append(able, x)
			}
		}
	}
	slices.SortStableFunc(able, func(a, b *slot) int { return cmp.Compare(b.rate/b.slow, a.rate/a.slow) })
	for more = 1; more <= min(most, len(able)); more++ {
		withCapacity := 0
		for _, d := range able {
			if sp.blocksOn(d) < divideUp(at.fractions.Blocks, at.participantCount+more) {
				continue
			}
			withCapacity++
			if withCapacity < more {
				continue
			}
			with = at.remaining(more, sp.timeOn(d))
			if float64(with) <= clearlySooner*float64(alone) && alone-with >= savingMin {
				return more, with
			}
			break
		}
	}
	return 0, 0
}

// keptForGroups bounds the part of a tenant's limit that its running proofs must leave to its jobs that wait for a group.
func (s *watch) keptForGroups(v scheduler.View, tenant string) (devices int) {
	if s.deviceLimit(tenant) == 0 {
		return 0
	}
	for _, j := range s.liveJobs() {
		sp := s.t.w.spec(j.ID)
		if job, _ := s.Job(scheduler.JobID(j.ID)); job.Tenant == tenant && job.State == scheduler.JobQueued && s.oversized(v, sp) {
			devices = max(devices, lowest(int(sp.demand.SplitProfile.Blocks), int(sp.workersMax)))
		}
	}
	return devices
}
