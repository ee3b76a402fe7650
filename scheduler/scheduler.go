package scheduler

import (
	"fmt"
	"time"
)

// Scheduler is one term's state. Its owner serialises all calls.
type Scheduler struct {
	config   Config
	term     uint64
	sequence uint64
	// now is the greatest time that was handed in.
	now            time.Time
	holdOffUntil   time.Time
	joinGraceUntil time.Time
	// adoptUntil ends the time in which parts of earlier terms are adopted.
	adoptUntil time.Time
	// strandedCheckAt is when queued jobs are next compared with the devices.
	strandedCheckAt time.Time
	// reconnectWaitDue is when the next job stops waiting for its earlier worker.
	reconnectWaitDue time.Time
	// reachableSince is when a worker last joined while no other worker was heard.
	reachableSince time.Time
	// resumedAt is the time of the latest Resumed.
	resumedAt time.Time

	jobs        map[JobID]*job
	classes     [classCount]*classQueue
	parkedCount int // the number of parked jobs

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
	hadSession map[WorkerID]bool // the members of the term's beginning that have had a session
	deviceByID map[DeviceID]*device
	// devices is in the order of their IDs: whatever looks at all of them walks it.
	devices []*device

	leases   map[Fence]*lease
	expiries heap[*lease]

	rates         rates
	unprovedCells [classCount][]uint64   // cells not yet proved, by class and rate key
	announcedWork map[[32]byte]WorkAhead // also a part of work
	// queuedCells are those that wait for a device, by rate key.
	queuedCells []uint64

	reservations  reservations
	refusedGroups refusedGroups

	// Of hedges: how many run now, and the cells granted in all and for hedges.
	hedgeCount                int
	grantedCells, hedgedCells uint64

	allotment     *allotment // nil among devices that are alike
	lastArrivalAt time.Time  // the latest job

	placementPass   uint64         // stamps what one round of placing has found blocked
	availableBuffer []*device      // the buffer of assign
	blockedQueues   []*tenantQueue // the blocked lanes, while assign has taken them out of their classes
	wakeAt          time.Time
	actions         []Action
	counters        Counters
	decisions       decisionLog
}

// New starts a term at now. The configuration must be valid.
func New(c Config, term uint64, now time.Time) *Scheduler {
	if err := c.Validate(); err != nil {
		panic(err) // the caller validates what people write; here it is a broken program
	}
	s := &Scheduler{
		config: c, term: term, now: now,
		holdOffUntil:   now.Add(c.HoldOff),
		joinGraceUntil: now.Add(max(c.HoldOff, c.JoinGrace)),
		jobs:           map[JobID]*job{},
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

// Step lets time pass until now, lets e happen, and says what follows.
func (s *Scheduler) Step(now time.Time, e Event) []Action {
	s.advanceClock(now)
	s.expireLeases()
	s.handleEvent(e)
	s.attachments.checkCallers()
	s.checkStranded(e)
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

// nextFence makes the next one.
func (s *Scheduler) nextFence() Fence {
	s.sequence++
	return Fence{s.term, s.sequence}
}

// failJob proposes the job's failure and takes it out of all work.
func (s *Scheduler) failJob(j *job, code, reason string) {
	s.endJob(j, reason)
	s.counters.Failed++
	s.recordDecision(Decision{Kind: "fail", Job: j.ID, Reason: reason})
	s.emit(Fail{Job: j.ID, Code: code, Reason: reason})
}

// endJob leaves the job to Raft: it waits for JobFinished or for a revival.
func (s *Scheduler) endJob(j *job, reason string) {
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
