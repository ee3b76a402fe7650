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

// job is an accepted job and all that its Part has gone through.
type job struct {
	Job
	owner *tenant
	key   int64 // place in the order of its class and of all: accepted, plus the class's handicap
	rate  int   // index of RateKey
	state JobState

	queued  bool
	flow    *flow
	flowAt  int
	classAt int
	// promoted: it has been overtaken for so long that it goes before all priorities.
	promoted bool

	// wanted is how many devices are to prove it now: two after a rejection, and for a sample.
	wanted int
	leases []*lease
	// helpers are the leases beside its conductor's, crew the devices that have had one, splits how
	// often it was split.
	helpers []*lease
	crew    []DeviceID
	splits  int
	more    bool // see Ask
	// division is that of its latest group. It has been spoiled if a group has given an invalid proof.
	division Division
	spoiled  bool
	holds    bool // devices may be held for it
	gathers  int  // the devices that its group needs, while it is in Scheduler.gathering
	deserted bool // its latest group has lost a helper that had announced its leaving
	// holders are the devices that have had a lease of it in this term, latest last.
	holders []holder
	// stranded is since when no device can hold it; zero if one can.
	stranded time.Time
	parked   bool
	// orphaned is since when a worker without a lease may be proving it; zero if none can be.
	orphaned time.Time
	// inherited: it was accepted before this term.
	inherited bool
	// lostWorkers has an entry for each time that a worker vanished while it ran the job.
	lostWorkers []workerProcess
	// round are the results since the job was last queued anew, results the latest of all.
	round, results []result
	assembled      result
	rejected       [][32]byte
	// repeatedOnce: a single attempt repeats its rejected proof, so the release of another proof says whom to blame.
	repeatedOnce bool

	// avoided are devices that it failed on, latest last. Their workers are taken again when
	// no other is left: what one worker's devices say is one word.
	avoided []DeviceID
	// outgrown is the most memory of a device that was too little for it, whatever was predicted.
	outgrown uint64
	invalid  []DeviceID // devices that found the witness invalid
	suspect  []WorkerID // on which it crashed or ran out of time, each once
	timedOut bool       // an attempt has reached its time limit
	// alone: suspected, so that it runs with nothing beside it.
	alone       bool
	attempts    int           // that count against AttemptsMax
	killed      time.Duration // the progress that kills for consensus jobs have cost it
	grants      int
	reserved    *device
	passed      time.Time // when an allotment first had it wait
	moves       int       // how often one has asked it back
	waitCounted bool
	decision    string

	caller caller // of an attached job
}

// result is a proof that a device made.
type result struct {
	device  DeviceID
	worker  WorkerID
	build   string
	fence   Fence
	digest  [32]byte
	split   bool
	helpers [SeatsMax - 1]DeviceID // who else has a part in it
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
	return j.wanted - len(j.leases) - len(j.round)
}

// on tells whether the device holds the job, or proved it in this round. A proof that is
// repeated is repeated by another worker: one could make the same wrong one twice.
func (j *job) on(d *device) bool {
	same := func(e *device) bool { return e == d || j.wanted > 1 && e.worker == d.worker }
	for _, l := range j.leases {
		if same(l.device) {
			return true
		}
	}
	for _, r := range j.round {
		if r.device == d.id || j.wanted > 1 && r.worker == d.worker.id {
			return true
		}
	}
	return false
}

// with tells whether the worker of the device holds the job.
func (j *job) with(w *worker) bool {
	return slices.ContainsFunc(j.leases, func(l *lease) bool { return l.device.worker == w })
}

// avoids tells whether the job failed on the device's worker.
func (j *job) avoids(d *device) bool {
	return slices.ContainsFunc(j.avoided, func(id DeviceID) bool { return id.worker() == d.worker.id })
}

func (j *job) avoid(d *device) {
	if slices.Contains(j.avoided, d.id) {
		return
	}
	if len(j.avoided) == avoidedMax {
		j.avoided = slices.Delete(j.avoided, 0, 1)
	}
	j.avoided = append(j.avoided, d.id)
}

func (j *job) remember(r result) {
	if len(j.results) == resultsMax {
		j.results = slices.Delete(j.results, 0, 1)
	}
	j.results = append(j.results, r)
}

// unproved tells whether the job still takes capacity.
func (s JobState) unproved() bool { return s == JobQueued || s == JobLeased }

// setState keeps the sum of unproved work.
func (s *Scheduler) setState(j *job, state JobState) {
	if state != JobQueued {
		s.park(j, false)
	}
	if !state.unproved() {
		s.endHolds(j)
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

func (s *Scheduler) accepted(e JobAccepted) {
	asked := s.reservations.live[e.Reservation]
	s.reservations.release(s, e.Reservation)
	spec := e.Job
	spec.Class = min(spec.Class, classCount-1)
	spec.Cells = min(max(spec.Cells, 1), cellsLimit)
	spec.Shape = spec.Shape.bounded()
	if old := s.jobs[spec.ID]; old != nil {
		if spec.Revived <= old.Revived {
			return // replayed
		}
		s.forget(old, "the job was started again after it had ended")
	}
	if spec.OrderedAt.IsZero() {
		spec.OrderedAt = spec.Accepted
	}
	j := &job{
		Job: spec, wanted: 1, more: asked != nil && asked.more,
		key:    spec.OrderedAt.UnixNano() + int64(spec.Class)*int64(s.config.AgeStep),
		rate:   s.rates.index(spec.RateKey),
		flowAt: -1, classAt: -1, caller: caller{heapAt: -1},
	}
	if asked == nil && s.now.Before(s.holdUntil) { // An earlier leader may have granted it.
		j.orphaned, j.inherited = s.now, true
	}
	if j.attached() {
		s.awaitCaller(j)
	}
	s.jobs[spec.ID], s.arrived = j, s.now
	s.own(j)
	s.counters.Accepted++
	if _, bad := s.quarantine.specs[specKey{spec.Tenant, spec.Spec}]; bad {
		s.fail(j, CodeQuarantined, "its spec is quarantined for this tenant")
		return
	}
	s.enqueue(j, "queued as "+kind(spec.RateKey, spec.Class))
}

func (s *Scheduler) finished(e JobFinished) {
	j := s.jobs[e.ID]
	if j == nil {
		return
	}
	if e.Released {
		s.counters.Released++
		if d := s.byID[j.assembled.device]; d != nil {
			d.verified = true
		}
		s.contradicted(j)
		if j.repeatedOnce && j.state == JobAssembled && !slices.Contains(j.rejected, j.assembled.digest) {
			s.blameRejected(j, j.assembled)
		}
	}
	s.removed(e.ID, "the job has ended")
}

// removed forgets a job for good.
func (s *Scheduler) removed(id JobID, reason string) {
	if j := s.jobs[id]; j != nil {
		s.forget(j, reason)
	}
}

func (s *Scheduler) forget(j *job, reason string) {
	s.end(j, reason)
	delete(s.jobs, j.ID)
	s.disown(j)
}
