package scheduler

import (
	"fmt"
	"time"
)

// Scheduler is the scheduling state of one leader in one Raft term. It is a deterministic state machine, which Step
// drives. It has no lock, so its owner must serialise all calls. The package's comment has its terms and invariants.
type Scheduler struct {
	config   Config
	term     uint64
	sequence uint64 // of the latest Fence, which identifies a lease
	// now is the latest time that the owner has passed. It never goes backwards.
	now time.Time
	// Before holdOffUntil, nothing is granted, so that workers can first announce the parts that they still have. A
	// part is one device's work for a job.
	holdOffUntil time.Time
	// Before joinGraceUntil, jobs may be admitted even without any device, because workers are still reconnecting.
	joinGraceUntil time.Time
	// adoptUntil ends the period in which this leader adopts the parts that earlier leaders have granted.
	adoptUntil time.Time
	// strandedCheckAt is the time of the next search for queued jobs that no device can hold.
	strandedCheckAt time.Time
	// reconnectWaitDue is when the next job stops waiting for its earlier worker.
	reconnectWaitDue time.Time
	// reachableSince is when a worker last joined while no other worker was in contact. The leader itself may have
	// been cut off until then, so waits for missing workers count from this time at the earliest.
	reachableSince time.Time
	// resumedAt is the time of the latest Resumed event, which follows a period in which the leader did not run.
	resumedAt time.Time

	jobs        map[JobID]*job
	cohorts     cohorts
	classes     [classCount]*classQueue
	parkedCount int // the jobs that are kept out of the queue because no device can hold them

	// Each policy owns a part of the state. See "Policies" in the package's comment.
	groups      groups
	checks      checks
	blame       blame
	suspicion   suspicion
	quarantine  quarantine
	fairness    fairness
	attachments attachments
	preemption  preemption

	workers    map[WorkerID]*worker
	hadSession map[WorkerID]bool // the workers that were members when the term began, and have since connected
	deviceByID map[DeviceID]*device
	// devices is sorted by ID. Loops over all devices use it, so that no decision depends on the order of a map.
	devices []*device

	leases   map[Fence]*lease
	expiries heap[*lease] // all leases, with the next to expire first

	// Work is counted in cells, which are the field elements of the traces. A rate key names a kind of job whose cells are
	// proved at the same speed (rate.go). The slices of cells are indexed by rate key.
	rates         rates
	unprovedCells [classCount][]uint64   // cells not yet proved, by class and rate key
	announcedWork map[[32]byte]WorkAhead // the future jobs of aggregations, which unprovedCells includes
	// queuedCells has the cells of the jobs that wait for a device, by rate key.
	queuedCells []uint64

	reservations  reservations
	refusedGroups refusedGroups

	// A hedge is a second attempt at a late job. hedgeCount is the number of running hedges. grantedCells is the work
	// that has been granted in this term, and hedgedCells is the part of it that was for hedges.
	hedgeCount                int
	grantedCells, hedgedCells uint64

	// allotment is the planned division of jobs among devices of unequal speed (allot.go), or nil.
	allotment     *allotment
	lastArrivalAt time.Time // when the latest job was accepted

	placementPass   uint64         // numbers the passes of placeQueuedJobs
	availableBuffer []*device      // reused by placeQueuedJobs
	blockedQueues   []*tenantQueue // the queues that the running pass has taken out of their classes
	slowdownCheckAt time.Time      // when expireSlowdowns next searches
	wakeAt          time.Time      // the time of the latest WakeAt action
	actions         []Action       // the actions that the running Step will return
	counters        Counters
	decisions       decisionLog
}

// New returns the scheduler for a term that begins at now. It panics if the configuration is invalid.
func New(c Config, term uint64, now time.Time) *Scheduler {
	if err := c.Validate(); err != nil {
		panic(err) // The owner validates the operator's input, so this is a programming error.
	}
	s := &Scheduler{
		config: c, term: term, now: now,
		holdOffUntil:   now.Add(c.HoldOff),
		joinGraceUntil: now.Add(max(c.HoldOff, c.JoinGrace)),
		jobs:           map[JobID]*job{},
		cohorts:        newCohorts(),
		workers:        map[WorkerID]*worker{},
		hadSession:     map[WorkerID]bool{},
		deviceByID:     map[DeviceID]*device{},
		leases:         map[Fence]*lease{},
		rates:          newRates(),
		reservations:   newReservations(),
		announcedWork:  map[[32]byte]WorkAhead{},
	}
	s.expiries = heap[*lease]{less: (*lease).expiresBefore, indexOf: func(l *lease) *int { return &l.heapIndex }}
	s.groups = groups{s: s}
	s.checks = checks{s: s, disputes: map[JobID]*dispute{}}
	s.blame = blame{s: s}
	s.suspicion = suspicion{s: s}
	s.quarantine = newQuarantine(s)
	s.fairness = newFairness(s)
	s.attachments = newAttachments(s)
	s.preemption = preemption{s: s}
	for i := range s.classes {
		s.classes[i] = newClassQueue()
	}
	return s
}

// Step advances the clock to now, applies the event, and makes all decisions that have become possible. It returns the
// actions that the owner must execute, in order.
func (s *Scheduler) Step(now time.Time, e Event) []Action {
	s.advanceClock(now)
	s.expireLeases()
	s.expireSlowdowns()
	s.handleEvent(e)
	s.attachments.checkCallers()
	s.checkStranded(e)
	// The order of these decisions gives out the devices by precedence. Groups that are being formed and queued jobs
	// come first. Devices that remain free can then steal unstarted jobs, hedge late jobs, and at last join running
	// proofs.
	s.groups.formGroups()
	s.allot()
	s.placeQueuedJobs()
	s.groups.takeOverOnBusyDevices()
	s.groups.displaceHelpers()
	s.steal()
	s.hedge()
	s.groups.growGroups()
	s.scheduleTick()
	out := s.actions
	s.actions = nil
	return out
}

func (s *Scheduler) advanceClock(now time.Time) {
	if now.After(s.now) {
		s.now = now
	}
}

func (s *Scheduler) handleEvent(e Event) {
	switch e := e.(type) {
	case JobAccepted:
		s.handleJobAccepted(e)
	case JobChanged:
		s.fairness.handleJobChanged(e)
	case PlansKnown:
		s.handlePlansKnown(e)
	case TenantsChanged:
		s.fairness.handleTenantsChanged(e)
	case WorkAhead:
		s.handleWorkAhead(e)
	case CallerSeen:
		s.attachments.handleCallerSeen(e.Job)
	case JobCancelled:
		s.removeJobByID(e.ID, "the job was cancelled")
	case JobFinished:
		s.handleJobFinished(e)
	case WorkerJoined:
		s.handleWorkerJoined(e)
	case WorkerLost:
		s.handleWorkerLost(e)
	case Heartbeat:
		s.handleHeartbeat(e)
	case Dropped:
		s.handleDropped(e)
	// A failed check makes the workers of a group suspects. It must be read before the event changes the job's state.
	case Report:
		failed := s.suspicion.failedCheckInReport(e)
		s.handleReport(e)
		s.suspicion.addSuspects(failed)
	case ProofRejected:
		failed := s.suspicion.failedCheckInRejection(e)
		s.checks.handleProofRejected(e)
		s.suspicion.addSuspects(failed)
	case ProofLost:
		s.checks.handleProofLost(e)
	case ReferenceResult:
		s.checks.handleReferenceResult(e)
	case DeviceQuarantined:
		s.quarantine.addDevice(e.Device)
	case DeviceLifted:
		s.quarantine.liftDevice(e.Device)
	case WorkerQuarantined:
		s.quarantine.addWorker(e.Worker)
	case WorkerLifted:
		s.quarantine.liftWorker(e.Worker)
	case SpecQuarantined:
		s.quarantine.addSpec(e)
	case SpecLifted:
		s.quarantine.liftSpec(specKey{e.Tenant, e.Spec})
	case IntakeClosed:
		s.quarantine.handleIntakeClosed(e)
	case Drain:
		s.handleDrain(e)
	case Audited:
		s.groups.handleAudited(e)
		s.suspicion.handleAudited(e)
	case Configured:
		s.config = e.Config
		s.strandedCheckAt = s.now
	case Resumed:
		s.resumedAt = s.now
	case Tick:
	}
}

func (s *Scheduler) emit(a Action) { s.actions = append(s.actions, a) }

// nextFence returns the identifier for a new lease. It is greater than all earlier fences.
func (s *Scheduler) nextFence() Fence {
	s.sequence++
	return Fence{s.term, s.sequence}
}

// failJob ends all work on the job, and asks the owner to commit the job's failure.
func (s *Scheduler) failJob(j *job, code, reason string) {
	s.endJob(j, reason)
	s.counters.Failed++
	s.recordDecision(Decision{Kind: "fail", Job: j.ID, Reason: reason})
	s.emit(Fail{Job: j.ID, Code: code, Reason: reason})
}

// endJob removes the job from the queue and cancels its leases. It leaves the job in s.jobs, where an ended job waits
// for JobFinished, for JobCancelled, or to be accepted again.
func (s *Scheduler) endJob(j *job, reason string) {
	s.cohorts.separate(j)
	s.dequeue(j)
	s.cancelJobLeases(j, reason)
	s.groups.cancelHelpers(j, reason)
	s.attachments.untrack(j)
	s.suspicion.untrack(j)
	s.setState(j, JobEnded)
	j.decision = decisionText(reason)
}

func plural(n int, one string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %ss", n, one)
}
