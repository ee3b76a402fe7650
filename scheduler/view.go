package scheduler

import (
	"slices"
	"time"
)

// View is a snapshot of the scheduler, for the status command, the console and the metrics.
type View struct {
	Term    uint64
	Now     time.Time
	HeldOff bool // A new leader grants nothing yet, so that workers can first announce their running work.
	Classes []ClassView
	Devices []DeviceView
	Tenants []TenantView // those with jobs or reservations, by name
	// These fields count the jobs in each state. An assembled job has a proof and awaits its verification by the voters
	// (the Raft members). A disputed job awaits a voter's check. An ended job awaits the commit of its end in Raft.
	Queued, Leased, Assembled, Disputed, Ended int
	Reserved                                   int // jobs that are admitted, but not yet accepted
	Leases                                     int // including those of helpers and of hedges (second attempts)
	// The witness of an attached job is sent ("fed") to the worker by the submitting program, its caller. CallerAbsent
	// counts the queued attached jobs whose caller is absent, and Unfed the leases that wait for a witness.
	CallerAbsent, Unfed int
	// OldestUnproven is the age of the oldest job without a proof. Jobs that wait for their caller do not count.
	OldestUnproven time.Duration
	// OldestUnserved is like OldestUnproven, but omits the jobs that are meant to queue. Such a job is for a tenant's own
	// circuit, a device already works for that tenant, and the job is not parked (see Stranded).
	OldestUnserved time.Duration
	// WaitingWork predicts how long one average worker would need for the jobs that wait only for a device.
	WaitingWork time.Duration
	// BusyWorkers counts the workers that have work and have not reported that they are draining. A large proof may be
	// split among a group of devices, and helping a group that does not need the help is not counted as work.
	//
	// NeededWorkers is BusyWorkers plus the largest number of workers that any one queued job or running group lacks.
	// For example, 3 busy workers and queued jobs that need 1, 4 and 4 workers give 3 + 4 = 7. If a job was recently
	// refused for lack of workers, NeededWorkers is at least the number that it needed. A queued job does not count if
	// its caller is absent, or if it would exceed its tenant's limit on devices.
	BusyWorkers, NeededWorkers int
	// Stranded counts the parked jobs. They are set aside because there are devices, but no device or group can prove
	// them (stranded.go). StrandedReason gives the reason for the oldest of them.
	Stranded       int
	StrandedReason string
	// Unreachable lists the pairs of connected workers that have recently failed to connect to each other.
	Unreachable []Unreachable
	// Backlog predicts how long the devices need for all unproved work.
	Backlog   time.Duration
	Decisions []Decision // newest first
	Counters  Counters
}

// ClassView describes the queue of one priority class. The percentiles are over the waits of its most recently started
// jobs.
type ClassView struct {
	Class                     Class
	Queued                    int
	WaitP50, WaitP95, WaitP99 time.Duration
	// Admission is the verdict that a new tenant would get for the smallest possible job of this class.
	Admission Verdict
}

// DeviceView is a snapshot of one device.
type DeviceView struct {
	ID      DeviceID
	Worker  WorkerID
	Kind    string
	Build   string
	Threads int
	// UUID is that of its GPU, and GPUID is the worker's name, a slash and the UUID. Both may be empty.
	UUID  string
	GPUID DeviceID
	// QuarantinedAs is the ID under which the device or its GPU is quarantined, or "".
	QuarantinedAs DeviceID
	// Standing is the reason why the device gets no work, or "" if it gets work.
	Standing string
	HeldFor  JobID // the job for whose group the device is held, if there is one
	Running  JobID
	Left     time.Duration      // the predicted remaining time of Running
	Paused   JobID              // the job that is paused while Running pre-empts it
	Waiting  []JobID            // granted, but not started
	FreeAt   time.Time          // when it is predicted to have finished all its work
	Rates    map[string]float64 // cells per second, by Job.RateKey
	Proved   uint64             // the number of its proofs
}

// These values of DeviceView.Standing are temporary, and end without an operator's action.
const (
	standingBackoff  = "rests after a failure"
	standingReserved = "empties for a suspected job" // It finishes its work, so that such a job can run alone on it.
	// StandingHeld is that of a device that is held for a proving group.
	StandingHeld = "held for a proving group"
)

// Usable reports whether the device gets work, now or after a short pause.
func (v DeviceView) Usable() bool {
	return v.Standing == "" || v.Standing == standingBackoff || v.Standing == standingReserved || v.Standing == StandingHeld
}

// JobView is a snapshot of one job.
type JobView struct {
	State      JobState
	Tenant     string // the tenant against whose quota it counts
	Priority   int32
	DevicesMax int
	Devices    []DeviceID // the devices of its attempts, without helpers
	Helpers    []DeviceID // the devices that help its coordinator, if it is split
	Attempts   int        // leases granted
	Alone      bool       // It is suspected of causing failures, so it is granted a device of its own.
	Decision   string     // the latest decision about it, or the present reason why it waits
	Wait       Wait       // the kind of that reason
	Other      JobID      // the other job to which that reason refers, if any (see OtherJob)
	// Unfed is the lease of an attached job that waits for its witness, and UnfedOn its worker. Both are
	// zero if no lease waits.
	Unfed   Fence
	UnfedOn WorkerID
	// Progress is zero unless the job has an attempt whose state is known.
	Progress Progress
}

// Job returns a snapshot of one job, and reports whether the job is known.
func (s *Scheduler) Job(id JobID) (JobView, bool) {
	j := s.jobs[id]
	if j == nil {
		return JobView{}, false
	}
	why := s.explain(j)
	v := JobView{State: j.state, Tenant: j.Tenant, Priority: j.Priority, DevicesMax: j.DevicesMax, Attempts: j.grantCount, Alone: j.blame.mustRunAlone, Decision: why.String(), Wait: why.wait}
	v.Other = why.other
	v.Progress = j.shownProgress(s.now)
	for _, l := range j.leases {
		v.Devices = append(v.Devices, l.device.id)
		if l.isUnfed() {
			v.Unfed, v.UnfedOn = l.fence, l.device.worker.id
		}
	}
	for _, l := range j.groupState.helpers {
		if !l.isCancelled() {
			v.Helpers = append(v.Helpers, l.device.id)
		}
	}
	return v, true
}

// AcceptedJob returns the description of a job, and reports whether the job is known.
func (s *Scheduler) AcceptedJob(id JobID) (Job, bool) {
	if j := s.jobs[id]; j != nil {
		return j.Job, true
	}
	return Job{}, false
}

// View copies the present state, as of the last step.
func (s *Scheduler) View() View {
	v := View{
		Term:      s.term,
		Now:       s.now,
		HeldOff:   s.now.Before(s.holdOffUntil),
		Reserved:  s.reservations.count(),
		Leases:    len(s.leases),
		Backlog:   s.backlog(classCount - 1),
		Decisions: s.decisions.newestFirst(),
		Counters:  s.counters,
		Tenants:   s.fairness.view(),
	}
	s.viewJobs(&v)
	v.WaitingWork = s.waitingWork()
	v.BusyWorkers = s.busyWorkers()
	v.NeededWorkers = s.groups.neededWorkers(v.BusyWorkers)
	s.viewClasses(&v)
	s.viewParked(&v)
	v.Devices = slices.Grow(v.Devices, len(s.devices))
	v.Unreachable = s.groups.unreachablePairs()
	for _, d := range s.devices {
		v.Devices = append(v.Devices, s.viewDevice(d))
		if d.unfedLease() != nil {
			v.Unfed++
		}
	}
	return v
}

// viewJobs adds to a view the number of jobs in each state, and the ages of the oldest unproved and unserved jobs.
func (s *Scheduler) viewJobs(v *View) {
	oldest, unserved := s.now, s.now
	for j, totals := range s.cohorts.representatives() { // Sums and minima do not depend on the map's order.
		switch j.state {
		case JobQueued:
			v.Queued += totals.count
			if j.caller.absent {
				v.CallerAbsent += totals.count
			}
		case JobLeased:
			v.Leased += totals.count
		case JobAssembled:
			v.Assembled += totals.count
		case JobDisputed:
			v.Disputed += totals.count
		case JobEnded:
			v.Ended += totals.count
		}
		if !j.state.isUnproved() || j.waitsForCaller() {
			continue
		}
		if j.Accepted.Before(oldest) {
			oldest = j.Accepted
		}
		meantToQueue := j.isRegistered() && !j.parked && len(j.tenant.devices) > 0
		if j.Accepted.Before(unserved) && !meantToQueue {
			unserved = j.Accepted
		}
	}
	v.OldestUnserved = s.now.Sub(unserved)
	v.OldestUnproven = s.now.Sub(oldest)
}

// viewClasses adds each class's queue length, waits and admission verdict to a view.
func (s *Scheduler) viewClasses(v *View) {
	for i, c := range s.classes {
		q := c.waits.quantiles(0.50, 0.95, 0.99)
		v.Classes = append(v.Classes, ClassView{
			Class:     Class(i),
			Queued:    c.jobs.len(),
			WaitP50:   q[0],
			WaitP95:   q[1],
			WaitP99:   q[2],
			Admission: s.admissionVerdict(AdmissionRequest{Class: Class(i), Cells: 1}),
		})
	}
}

// viewDevice returns a snapshot of one device. Each lease in the device's queue is for a part: a whole proof, or a
// share of a split proof. The device may pause one part to run another, the preemptor. Ignoring cancelled leases:
//
//	queue                                               Running  Paused  Waiting
//	A (begun), B                                        A                B
//	A (begun), P (preemptor)                            P        A
//	P (preemptor, begun), A (resumed split, not begun)  P        A
//
// In the last row, A's group continues an earlier group's proof, and A has taken over a paused helper's work.
func (s *Scheduler) viewDevice(d *device) DeviceView {
	v := DeviceView{
		ID: d.id, Worker: d.worker.id, Kind: d.kind, Build: d.build, Threads: d.threads,
		UUID: d.uuid, GPUID: d.gpuID(), QuarantinedAs: s.quarantine.entryFor(d),
		Standing: s.whyNoWork(d), FreeAt: s.freeAt(d), Proved: d.provedCount, Rates: map[string]float64{},
	}
	if j := s.groups.heldFor(d); j != nil {
		v.HeldFor = j.ID
	}
	for _, l := range d.queue {
		switch {
		case l.isCancelled():
		case l == d.preemptor(): // The paused lease is earlier in the queue, so v.Running holds its job so far.
			v.Paused = v.Running
			v.Running = l.job.ID
			v.Left = max(l.predictRunTime()-s.now.Sub(l.grantedAt), 0)
		case l.hasBegun():
			v.Running, v.Left = l.job.ID, l.shownLeft(s.now)
		case l.isSplit() && l.group.resumed && d.runsPreemptorFirst(): // This is the last row of the table.
			v.Paused = l.job.ID
		default:
			v.Waiting = append(v.Waiting, l.job.ID)
		}
	}
	for name, i := range s.rates.byName {
		if i < len(d.cellTimes) && d.cellTimes[i] > 0 {
			v.Rates[name] = 1e9 / d.cellTimes[i]
		}
	}
	return v
}

// runsPreemptorFirst reports whether the first lease in the device's queue is a running preemptor, a part for which
// another part was paused. The queue must not be empty.
func (d *device) runsPreemptorFirst() bool {
	return d.queue[0].isPreemptor() && d.queue[0] == d.currentLease()
}

// whyNoWork returns the device's DeviceView.Standing.
func (s *Scheduler) whyNoWork(d *device) string {
	w := d.worker
	switch {
	case d.quarantined:
		return "quarantined"
	case d.drained:
		return "drained: another build"
	case !w.connected:
		return "its worker is gone"
	case w.drainedByOperator || w.draining:
		return "draining"
	case !w.reclaimAt.IsZero():
		return "reclaimed soon"
	case s.now.Sub(w.lastSeen) > s.config.SilentAfter:
		return "silent"
	case s.now.Before(d.backoffUntil):
		return standingBackoff
	case d.reservedFor != nil:
		return standingReserved
	case s.groups.heldFor(d) != nil:
		return StandingHeld
	}
	return ""
}

// waitSamples is a ring buffer of the latest queue waits of a class.
type waitSamples struct {
	ring []time.Duration
	next int // the index to overwrite once the ring is full
}

func (w *waitSamples) add(d time.Duration) {
	d = max(d, 0)
	if len(w.ring) < waitSamplesMax {
		w.ring = append(w.ring, d)
		return
	}
	w.ring[w.next] = d
	w.next = (w.next + 1) % waitSamplesMax
}

// quantiles returns, for each q of qs, the sample at index floor(q·n) of the n sorted samples, or zeros if n is 0.
func (w *waitSamples) quantiles(qs ...float64) []time.Duration {
	sorted := slices.Clone(w.ring)
	slices.Sort(sorted)
	out := make([]time.Duration, len(qs))
	for i, q := range qs {
		if n := len(sorted); n > 0 {
			out[i] = sorted[min(n-1, int(q*float64(n)))]
		}
	}
	return out
}
