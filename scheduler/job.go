package scheduler

import (
	"slices"
	"time"
)

// JobState is where a job is in this scheduler.
type JobState uint8

// The states. A queued job has no lease, or fewer than it wants.
const (
	JobQueued JobState = iota + 1
	JobLeased
	JobAssembled
	JobDisputed
	JobEnded
)

var jobStateNames = [...]string{
	JobQueued: "queued", JobLeased: "leased", JobAssembled: "assembled", JobDisputed: "disputed", JobEnded: "ended",
}

func (s JobState) String() string { return jobStateNames[s] }

// job is an accepted job and its history in this term.
type job struct {
	Job
	owner *tenant
	key   int64 // place in the order of its class and of all: accepted, plus the class's handicap
	rate  int   // index of RateKey
	state JobState

	queued   bool
	position position // valid while it is queued
	// promoted: it has been overtaken for so long that it goes before all priorities.
	promoted bool

	// leases are its live attempts: whole proofs and coordinators, but no helpers.
	leases []*lease
	// holders are the devices that have had a lease of it in this term, latest last.
	holders []holder
	// stranded is since when no device can hold it; zero if one can.
	stranded time.Time
	parked   bool
	// orphaned is since when a worker without a lease may be proving it; zero if none can be.
	orphaned time.Time
	// inherited: it was accepted before this term.
	inherited bool
	// waitBegan is the start of its queue wait. An inherited job may have run until the election, so its wait begins there.
	waitBegan time.Time

	grants      int
	reserved    *device
	allotment   jobAllotment
	waitCounted bool
	decision    explanation
	groupGauge  gauge // of its latest coordinator, for a successor

	// The policies own the remaining fields.
	group  jobGroup
	checks jobChecks
	blame  jobBlame
	caller caller // of an attached job
	// killed is the progress that kills for consensus jobs have cost it. It only grows.
	killed time.Duration
	// cancelling is true while cancelAll ends its leases, each of which may end others.
	cancelling bool
}

// holder is a device of one worker, not of a later worker with the same name.
type holder struct {
	device   DeviceID
	identity [32]byte
}

// wasWith tells whether the device has had a lease of the job in this term.
func (j *job) wasWith(d *device) bool {
	return slices.Contains(j.holders, holder{d.id, d.worker.identity})
}

// give records a lease for wasWith.
func (j *job) give(d *device) {
	if j.wasWith(d) {
		return
	}
	if len(j.holders) == holdersMax {
		j.holders = slices.Delete(j.holders, 0, 1)
	}
	j.holders = append(j.holders, holder{d.id, d.worker.identity})
}

// need is how many more leases the job should have.
func (j *job) need() int {
	if j.state != JobQueued && j.state != JobLeased {
		return 0
	}
	return j.checks.wanted - len(j.leases) - len(j.checks.round)
}

// on tells whether the device holds the job, or proved it in this round. A proof that is
// repeated is repeated by another worker: one could make the same wrong one twice.
func (j *job) on(d *device) bool {
	same := func(e *device) bool { return e == d || j.checks.wanted > 1 && e.worker == d.worker }
	for _, l := range j.leases {
		if same(l.device) {
			return true
		}
	}
	for _, r := range j.checks.round {
		if r.device == d.id || j.checks.wanted > 1 && r.worker == d.worker.id {
			return true
		}
	}
	return false
}

// with tells whether the worker of the device holds the job.
func (j *job) with(w *worker) bool {
	return slices.ContainsFunc(j.leases, func(l *lease) bool { return l.device.worker == w })
}

// unproved tells whether the job still takes capacity.
func (s JobState) unproved() bool { return s == JobQueued || s == JobLeased }

// setState keeps the sum of unproved work.
func (s *Scheduler) setState(j *job, state JobState) {
	if state != JobQueued {
		s.park(j, false)
	}
	if !state.unproved() {
		s.groups.endHolds(j)
	}
	if was, is := j.state.unproved(), state.unproved(); was != is {
		s.accountJob(j, is)
	}
	j.state = state
}

// accountJob adds the job to the unproved work, or takes it away.
func (s *Scheduler) accountJob(j *job, add bool) {
	s.account(j.Class, j.rate, j.Cells, add)
}

func (s *Scheduler) handleJobAccepted(e JobAccepted) {
	asked := s.reservations.live[e.Reservation]
	s.reservations.release(s, e.Reservation)
	spec := e.Job
	spec.Class = min(spec.Class, classCount-1)
	spec.Cells = min(max(spec.Cells, 1), cellsMax)
	spec.complete()
	if old := s.jobs[spec.ID]; old != nil {
		if spec.Revived <= old.Revived {
			return // replayed
		}
		s.removeJob(old, "the job was started again after it had ended")
	}
	if spec.OrderedAt.IsZero() {
		spec.OrderedAt = spec.Accepted
	}
	j := &job{
		Job:      spec,
		key:      spec.OrderedAt.UnixNano() + int64(spec.Class)*int64(s.config.AgeStep),
		rate:     s.rates.index(spec.RateKey),
		position: position{flowAt: -1, classAt: -1},
		group:    jobGroup{moreComing: asked != nil && asked.more},
		checks:   jobChecks{wanted: 1},
		caller:   caller{heapIndex: -1},
	}
	j.waitBegan = spec.Accepted
	if asked == nil && s.now.Before(s.holdOffUntil) { // An earlier leader may have granted it.
		j.orphaned, j.inherited = s.now, true
		j.waitBegan = s.now
	}
	if j.attached() {
		s.attachments.awaitCaller(j)
	}
	s.jobs[spec.ID], s.lastArrivalAt = j, s.now
	s.fairness.own(j)
	s.suspicion.track(j)
	s.counters.Accepted++
	if _, bad := s.quarantine.specs[specKey{spec.Tenant, spec.Spec}]; bad {
		s.failJob(j, CodeQuarantined, "its spec is quarantined for this tenant")
		return
	}
	s.enqueue(j, arrival(j))
}

func (s *Scheduler) handleJobFinished(e JobFinished) {
	j := s.jobs[e.ID]
	if j == nil {
		return
	}
	if e.Released {
		s.counters.Released++
		s.checks.released(j)
	}
	s.removeJobByID(e.ID, "the job has ended")
}

// removeJobByID forgets a job for good.
func (s *Scheduler) removeJobByID(id JobID, reason string) {
	if j := s.jobs[id]; j != nil {
		s.removeJob(j, reason)
	}
}

func (s *Scheduler) removeJob(j *job, reason string) {
	s.endJob(j, reason)
	delete(s.jobs, j.ID)
	s.fairness.disown(j)
}
