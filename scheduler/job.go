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
	tenant    *tenant
	orderKey  int64 // place in the order of its class and of all: accepted, plus the class's handicap
	rateIndex int   // index of RateKey
	state     JobState

	queued        bool
	queuePosition queuePosition // valid while it is queued
	// promoted: it has been overtaken for so long that it goes before all priorities.
	promoted bool

	// leases are its live attempts: whole proofs and coordinators, but no helpers.
	leases []*lease
	// pastHolders are the devices that have had a lease of it in this term, latest last.
	pastHolders []leaseHolder
	// strandedSince is since when no device can hold it; zero if one can.
	strandedSince time.Time
	parked        bool
	// orphanedSince is since when a worker without a lease may be proving it; zero if none can be.
	orphanedSince time.Time
	// inherited: it was accepted before this term.
	inherited bool
	// waitBegan is the start of its queue wait. An inherited job may have run until the election, so its wait begins there.
	waitBegan time.Time

	grantCount     int
	reservedDevice *device
	allotment      jobAllotment
	waitCounted    bool
	decision       explanation
	groupEstimator progressEstimator // of its latest coordinator, for a successor

	// The policies own the remaining fields.
	groupState jobGroupState
	checks     jobChecks
	blame      jobBlame
	caller     callerState // of an attached job
	// progressLost is the progress that kills for consensus jobs have cost it. It only grows.
	progressLost time.Duration
	// cancelling is true while cancelJobLeases ends its leases, each of which may end others.
	cancelling bool
}

// leaseHolder is a device of one worker, not of a later worker with the same name.
type leaseHolder struct {
	device   DeviceID
	identity [32]byte
}

// wasLeasedTo tells whether the device has had a lease of the job in this term.
func (j *job) wasLeasedTo(d *device) bool {
	return slices.Contains(j.pastHolders, leaseHolder{d.id, d.worker.identity})
}

// recordHolder records a lease for wasLeasedTo.
func (j *job) recordHolder(d *device) {
	if j.wasLeasedTo(d) {
		return
	}
	if len(j.pastHolders) == holdersMax {
		j.pastHolders = slices.Delete(j.pastHolders, 0, 1)
	}
	j.pastHolders = append(j.pastHolders, leaseHolder{d.id, d.worker.identity})
}

// leasesNeeded is how many more leases the job should have.
func (j *job) leasesNeeded() int {
	if j.state != JobQueued && j.state != JobLeased {
		return 0
	}
	return j.checks.proofsWanted - len(j.leases) - len(j.checks.roundResults)
}

// hasAttemptOn tells whether the device holds the job, or proved it in this round. A proof that is
// repeated is repeated by another worker: one could make the same wrong one twice.
func (j *job) hasAttemptOn(d *device) bool {
	same := func(e *device) bool { return e == d || j.checks.proofsWanted > 1 && e.worker == d.worker }
	for _, l := range j.leases {
		if same(l.device) {
			return true
		}
	}
	for _, r := range j.checks.roundResults {
		if r.device == d.id || j.checks.proofsWanted > 1 && r.worker == d.worker.id {
			return true
		}
	}
	return false
}

// hasLeaseOnWorker tells whether the worker of the device holds the job.
func (j *job) hasLeaseOnWorker(w *worker) bool {
	return slices.ContainsFunc(j.leases, func(l *lease) bool { return l.device.worker == w })
}

// isUnproved tells whether the job still takes capacity.
func (s JobState) isUnproved() bool { return s == JobQueued || s == JobLeased }

// setState keeps the sum of unproved work.
func (s *Scheduler) setState(j *job, state JobState) {
	if state != JobQueued {
		s.setParked(j, false)
	}
	if !state.isUnproved() {
		s.groups.endHolds(j)
	}
	if was, is := j.state.isUnproved(), state.isUnproved(); was != is {
		s.accountJob(j, is)
	}
	j.state = state
}

// accountJob adds the job to the unproved work, or takes it away.
func (s *Scheduler) accountJob(j *job, add bool) {
	s.accountWork(j.Class, j.rateIndex, j.Cells, add)
}

func (s *Scheduler) handleJobAccepted(e JobAccepted) {
	asked := s.reservations.live[e.Reservation]
	s.reservations.release(s, e.Reservation)
	spec := e.Job
	spec.Class = min(spec.Class, classCount-1)
	spec.Cells = min(max(spec.Cells, 1), cellsMax)
	spec.normalize()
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
		Job:           spec,
		orderKey:      spec.OrderedAt.UnixNano() + int64(spec.Class)*int64(s.config.AgeStep),
		rateIndex:     s.rates.index(spec.RateKey),
		queuePosition: queuePosition{flowIndex: -1, classIndex: -1},
		groupState:    jobGroupState{moreComing: asked != nil && asked.moreComing},
		checks:        jobChecks{proofsWanted: 1},
		caller:        callerState{heapIndex: -1},
	}
	j.waitBegan = spec.Accepted
	if asked == nil && s.now.Before(s.holdOffUntil) { // An earlier leader may have granted it.
		j.orphanedSince, j.inherited = s.now, true
		j.waitBegan = s.now
	}
	if j.isAttached() {
		s.attachments.awaitCaller(j)
	}
	s.jobs[spec.ID], s.lastArrivalAt = j, s.now
	s.fairness.addJob(j)
	s.suspicion.track(j)
	s.counters.Accepted++
	if _, bad := s.quarantine.specs[specKey{spec.Tenant, spec.Spec}]; bad {
		s.failJob(j, CodeQuarantined, "its spec is quarantined for this tenant")
		return
	}
	s.enqueue(j, newJobExplanation(j))
}

func (s *Scheduler) handleJobFinished(e JobFinished) {
	j := s.jobs[e.ID]
	if j == nil {
		return
	}
	if e.Released {
		s.counters.Released++
		s.checks.handleReleased(j)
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
	s.fairness.removeJob(j)
}
