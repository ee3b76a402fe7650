package usage

import (
	"hash/crc32"
	"strings"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

const (
	// linesMax wait to be taken, and pendingMax to be accepted.
	linesMax   = 1 << 14
	pendingMax = 1 << 14
	// pendingRetention is how long after its Retry-After a job that is asked for again is the same demand.
	pendingRetention = time.Minute
)

// Recorder is a scheduler that writes down what passes through it.
type Recorder struct {
	*scheduler.Scheduler
	limits load.Limits
	began  time.Time

	pending map[scheduler.JobID]*pendingRequest
	// A job gets its entry in jobs with its first lease or its end. Until then it has at most an arrival, which is small.
	arrivals map[scheduler.JobID]arrival
	jobs     map[scheduler.JobID]*job
	leases   map[scheduler.Fence]*lease
	devices  map[scheduler.DeviceID]*device
	shed     uint32
	fleet    *load.Fleet // the last that was written
	lines    []load.Line
	recent   window
}

// pendingRequest is a job that is not accepted yet.
type pendingRequest struct {
	load.Job
	until time.Time
}

// arrival is what the scheduler does not know about the admission of a job.
type arrival struct {
	atMS            int64
	commit, retried load.MS
	more            bool
}

type job struct {
	load.Job
	accepted, assembled time.Time
	fences              []scheduler.Fence
}

// NewRecorder begins with a term.
func NewRecorder(s *scheduler.Scheduler, c scheduler.Config, now time.Time) *Recorder {
	return &Recorder{
		Scheduler: s, limits: load.LimitsOf(c), began: now,
		pending: map[scheduler.JobID]*pendingRequest{}, arrivals: map[scheduler.JobID]arrival{}, jobs: map[scheduler.JobID]*job{},
		leases: map[scheduler.Fence]*lease{}, devices: map[scheduler.DeviceID]*device{},
	}
}

// demand is a job's line before anything came of it. A tenant has the same number under every leader.
// Its memory is that with the threads of the present devices.
func (r *Recorder) demand(at time.Time, a scheduler.AdmissionRequest) load.Job {
	if a.Plans != nil {
		a.MemoryBytes = r.Need(a).MemoryBytes
	}
	j := load.Job{
		AtMS: at.UnixMilli(), Key: a.RateKey, Class: a.Class.String(), Tenant: crc32.ChecksumIEEE([]byte(a.Tenant)),
		Cells: a.Cells, MemoryBytes: a.MemoryBytes, More: a.MoreComing, Split: load.Split{WorkersMax: a.DevicesMax},
	}
	if strings.HasPrefix(a.RateKey, spec.Registered+"/") {
		j.Split.Profile = load.SplitProfileOf(a.SplitProfile)
	}
	return j
}

// Admit is the scheduler's. A job has one line, however often it is refused.
func (r *Recorder) Admit(now time.Time, a scheduler.AdmissionRequest) scheduler.Verdict {
	v := r.Scheduler.Admit(now, a)
	if v.Code == scheduler.CodeQuarantined || v.Code == scheduler.CodeIntakeClosed { // no fleet would take it
		return v
	}
	k := r.pending[a.Spec]
	if k == nil {
		if len(r.pending) == pendingMax {
			return r.count(v)
		}
		k = &pendingRequest{Job: r.demand(now, a)}
		r.pending[a.Spec] = k
	}
	if k.until = now.Add(v.RetryAfter + pendingRetention); !v.OK {
		k.Outcome = load.Refused
	}
	return v
}

// Full is the scheduler's.
func (r *Recorder) Full(now time.Time, tenant string, c scheduler.Class) scheduler.Verdict {
	return r.count(r.Scheduler.Full(now, tenant, c))
}

func (r *Recorder) count(v scheduler.Verdict) scheduler.Verdict {
	if !v.OK {
		r.shed++
	}
	return v
}

// Step is the scheduler's.
func (r *Recorder) Step(now time.Time, e scheduler.Event) []scheduler.Action {
	switch e := e.(type) {
	case scheduler.WorkerJoined:
		r.joined(now, e)
	case scheduler.Configured:
		r.limits = load.LimitsOf(e.Config)
	case scheduler.JobAccepted:
		r.accepted(now, e.Job)
	case scheduler.Report:
		r.reported(now, e)
	case scheduler.Dropped:
		if l := r.leases[e.Fence]; l != nil && l.device.worker == e.Worker && !e.Started {
			r.forget(e.Fence)
		}
	case scheduler.JobCancelled:
		r.ended(now, e.ID, load.Cancelled)
	case scheduler.JobFinished:
		if e.Released {
			r.ended(now, e.ID, load.Released)
		} else {
			r.ended(now, e.ID, load.Failed)
		}
	}
	actions := r.Scheduler.Step(now, e)
	for _, a := range actions {
		r.decided(now, e, a)
	}
	return actions
}

func (r *Recorder) accepted(now time.Time, a scheduler.Job) {
	delete(r.jobs, a.ID) // The job may have been started again.
	k := r.pending[a.Spec]
	if k == nil { // It comes from an earlier term, or was held.
		return
	}
	came := arrival{atMS: a.Accepted.UnixMilli(), commit: load.Millis(now.Sub(a.Accepted)), more: k.More}
	if k.Outcome == load.Refused {
		came.atMS, came.retried = k.AtMS, load.Millis(a.Accepted.Sub(time.UnixMilli(k.AtMS)))
	}
	delete(r.pending, a.Spec)
	r.arrivals[a.ID] = came
}

// jobOf returns the line of a job, which it begins if necessary. It returns nil if the scheduler does not have the job.
func (r *Recorder) jobOf(id scheduler.JobID) *job {
	if j := r.jobs[id]; j != nil {
		return j
	}
	a, known := r.AcceptedJob(id)
	if !known {
		return nil
	}
	j := &job{accepted: a.Accepted, Job: r.demand(a.Accepted, a.AdmissionRequest())}
	j.Split.StoredBytes, j.Split.AttachedBytes = a.InputBytes, a.AttachedBytes
	if came, ok := r.arrivals[id]; ok {
		j.AtMS, j.More = came.atMS, came.more
		j.Commit, j.Retried = came.commit, came.retried
		delete(r.arrivals, id)
	}
	r.jobs[id] = j
	return j
}

func (r *Recorder) ended(now time.Time, id scheduler.JobID, outcome string) {
	j := r.jobOf(id)
	if j == nil {
		return
	}
	delete(r.jobs, id)
	for len(j.fences) > 0 {
		r.cut(now, j.fences[0], load.Revoked)
	}
	j.Outcome, j.Latency = outcome, load.Millis(now.Sub(j.accepted))
	if outcome == load.Released {
		if !j.assembled.IsZero() {
			j.Release = load.Millis(now.Sub(j.assembled))
		}
		r.recent.add(now, account{key: j.Key}, sums{proofs: 1, cells: float64(j.Cells)})
	}
	r.write(load.Line{Job: &j.Job})
}

func (r *Recorder) write(l load.Line) {
	if len(r.lines) < linesMax {
		r.lines = append(r.lines, l)
	}
}

// Take returns the lines since it was called last. It is also when a change of the fleet is seen.
func (r *Recorder) Take(now time.Time, on Machines) []load.Line {
	r.muster(now, on)
	for id, k := range r.pending {
		if now.After(k.until) {
			if delete(r.pending, id); k.Outcome == load.Refused {
				r.write(load.Line{Job: &k.Job})
			}
		}
	}
	if r.shed > 0 {
		r.write(load.Line{Shed: &load.Shed{AtMS: now.UnixMilli(), Count: r.shed}})
	}
	lines := r.lines
	r.lines, r.shed = nil, 0
	return lines
}
