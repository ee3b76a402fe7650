package scheduler

import (
	"slices"
	"time"
)

// A lease lets one device work on a job. An attempt is one try at the job's proof, by a single device or by a group of
// a coordinator and its helpers. A hedge is an extra attempt that runs beside a slow one.

// JobState is the stage that a job has reached in this scheduler.
type JobState uint8

// The states of a job. Only queued and leased jobs get new leases, and count as unproved work.
const (
	JobQueued    JobState = iota + 1 // It has no lease, or fewer leases than it needs.
	JobLeased                        // Devices are proving it.
	JobAssembled                     // It has a proof, which waits for the voters to verify and release it.
	JobDisputed                      // It waits for a voter's reference proof, which decides a dispute about its proof or witness.
	JobEnded                         // It gets no more work, and waits until Raft has committed its end.
)

var jobStateNames = [...]string{
	JobQueued: "queued", JobLeased: "leased", JobAssembled: "assembled", JobDisputed: "disputed", JobEnded: "ended",
}

func (s JobState) String() string { return jobStateNames[s] }

// job is an accepted job and its history in this Raft term. It stays in Scheduler.jobs until it is finished or
// cancelled, or is replaced by a revival (a new start after its end). Like all state of the Scheduler, it has no lock.
type job struct {
	Job
	tenant    *tenant
	orderKey  int64 // OrderedAt in Unix nanoseconds, plus Config.AgeStep for each more urgent class; lower is older
	rateIndex int   // the index of RateKey in the tables of rates
	state     JobState

	cohort      *cohort // nil if it is in no cohort (cohort.go)
	cohortIndex int

	queued        bool
	queuePosition queuePosition // valid while it is queued
	// promoted is set once the job has been overtaken for so long that it goes before jobs of any priority.
	promoted bool

	// strandedSince is the time since which no device or group has been able to hold the job. It is zero otherwise.
	strandedSince time.Time
	strandedFor   string // the reason that the latest check has found, or ""
	parked        bool   // No device can hold it, so it is out of the queue and of the unproved work (setParked).
	// orphanedSince is the time since which a worker without a lease may be proving the job, or zero. A long job waits
	// a while for that worker to reconnect.
	orphanedSince time.Time
	// inherited is set if the job is presumed to have been accepted before this term.
	inherited bool
	// waitBegan is the start of its queue wait. An inherited job may have run until the election, so its wait begins
	// there.
	waitBegan time.Time

	grantCount     int          // the number of attempts that were leased in this term
	reservedDevice *device      // the device that is being emptied so that the job can run alone, or nil
	allotment      jobAllotment // see allot.go
	waitCounted    bool         // Its queue wait has been added to the statistics.
	decision       explanation  // why it waits, or the latest decision about it

	groupState jobGroupState

	// All jobs in cohorts share cohorts.blank, which must not be modified. That halves the memory of a waiting job.
	*jobActivity
}

// jobActivity is the part of a job that changes only after the job has left its cohort (cohort.go).
type jobActivity struct {
	// leases are the job's live attempts: whole proofs and coordinators of groups. Helpers are in groupState.
	leases []*lease
	// pastHolders are the latest holdersMax devices that have had an attempt of the job in this term, oldest first.
	pastHolders    []leaseHolder
	groupEstimator progressEstimator // the progress of its latest coordinator, for a coordinator that takes over

	// The remaining fields belong to the scheduler's policies, such as comparing proofs.
	checks jobChecks
	blame  jobBlame
	caller callerState // only for an attached job, whose caller sends the witness to the worker
	// progressLost is the proving time that the job has lost when its attempts were ended to free devices for
	// jobs of the class Consensus. It only grows.
	progressLost time.Duration
	// cancelling is true while cancelJobLeases ends its leases, each of which may end others.
	cancelling bool
}

func newJobActivity() *jobActivity {
	return &jobActivity{checks: jobChecks{proofsWanted: 1}, caller: callerState{heapIndex: -1}}
}

// leaseHolder identifies a device. The identity distinguishes its worker from a later worker with the same name.
type leaseHolder struct {
	device   DeviceID
	identity [32]byte
}

// wasLeasedTo reports whether the device is among the job's pastHolders.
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

// leasesNeeded returns how many more attempts the job needs. The result is negative if the job has a surplus attempt,
// such as a hedge.
func (j *job) leasesNeeded() int {
	if j.state != JobQueued && j.state != JobLeased {
		return 0
	}
	return j.checks.proofsWanted - len(j.leases) - len(j.checks.roundResults)
}

// hasAttemptOn reports whether the device has an attempt of the job, or has proved it in this round (see jobChecks). If
// the job needs two proofs for comparison, any device of the same worker counts, because one worker could make the same
// wrong proof twice.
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

// hasLeaseOnWorker reports whether a device of the worker has a live attempt of the job.
func (j *job) hasLeaseOnWorker(w *worker) bool {
	return slices.ContainsFunc(j.leases, func(l *lease) bool { return l.device.worker == w })
}

// isUnproved reports whether a job in this state still needs device time.
func (s JobState) isUnproved() bool { return s == JobQueued || s == JobLeased }

// setState changes the job's state, and keeps the totals of unproved work up to date. It also unparks a job that is no
// longer queued, and releases the devices that are held for a job that needs no more proving.
func (s *Scheduler) setState(j *job, state JobState) {
	if state != JobQueued {
		s.setParked(j, false)
		s.cohorts.separate(j)
	}
	if !state.isUnproved() {
		s.groups.stopFormingGroup(j)
	}
	if was, is := j.state.isUnproved(), state.isUnproved(); was != is {
		s.accountJob(j, is)
	}
	j.state = state
}

// accountJob adds the job to the totals of unproved work, or subtracts it.
func (s *Scheduler) accountJob(j *job, add bool) {
	s.accountWork(j.Class, j.rateIndex, j.Cells, add)
}

// handleJobAccepted creates and queues a job that Raft has committed. It ignores a replayed event, and replaces a known
// job if the event is a later revival.
func (s *Scheduler) handleJobAccepted(e JobAccepted) {
	// The reservation has held the job's place in the queue since admission. It is read again after its release.
	reservation := s.reservations.live[e.Reservation]
	s.reservations.release(s, e.Reservation)
	spec := e.Job
	spec.Class = min(spec.Class, classCount-1)
	spec.Cells = min(max(spec.Cells, 1), cellsMax)
	spec.SplitProfile = spec.SplitProfile.ValidOrZero()
	if old := s.jobs[spec.ID]; old != nil {
		if spec.Revived <= old.Revived {
			return // The event is a replay: Revived counts the job's revivals.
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
		groupState:    jobGroupState{moreComing: reservation != nil && reservation.moreComing},
	}
	j.waitBegan = spec.Accepted
	// A job without a reservation at the start of the term comes from an earlier leader, which may have leased it.
	if reservation == nil && s.now.Before(s.holdOffUntil) {
		j.orphanedSince, j.inherited = s.now, true
		j.waitBegan = s.now
	}
	s.cohorts.add(j)
	if j.isAttached() {
		s.attachments.awaitCaller(j)
	}
	s.jobs[spec.ID] = j
	s.lastArrivalAt = s.now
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

// removeJobByID ends the job and removes it from the scheduler. It ignores an unknown ID.
func (s *Scheduler) removeJobByID(id JobID, reason string) {
	if j := s.jobs[id]; j != nil {
		s.removeJob(j, reason)
	}
}

func (s *Scheduler) removeJob(j *job, reason string) {
	s.endJob(j, reason)
	delete(s.jobs, j.ID)
	s.cohorts.remove(j)
	s.fairness.removeJob(j)
}
