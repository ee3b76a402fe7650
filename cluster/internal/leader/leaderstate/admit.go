package leaderstate

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
)

// Admission control decides whether a submitted job may enter the queue, before the job is proposed to the Raft log.
// The scheduler makes the decision. An admitted job holds a reservation until it is committed, so that concurrent
// submissions cannot exceed the queue's limits together.

// Admit returns nil if a job may be proposed now, and reserves a place in the queue unless the job is already active.
// The reservation ends when the job is accepted, when CancelReservation is called, or when it expires. more is set if
// further jobs of the same bundle (a set of jobs that a client submits together) are about to be submitted.
func (t *Term) Admit(c *fsm.SubmitJob, more bool) error {
	job := fsm.JobIDOf(c.Spec)
	if t.acceptIndexes[job] != 0 { // The job is already active, and a further subscriber adds no work.
		return nil
	}
	request := t.admissionRequest(c)
	request.MoreComing = more
	// A heavy job (one with very much work or data) is refused, not queued, if the cluster has no workers at all. No
	// worker is about to reconnect then, and a future worker is unlikely to suit such a job by chance.
	request.RefuseWithoutDevice = !t.hasWorkers && t.isHeavy(jobOfSubmission(c))
	v := t.scheduler.Admit(t.cfg.Now(), request)
	if v.OK {
		t.reserve(job, v.Reservation)
	}
	return admissionError(v)
}

func (t *Term) isHeavy(j *fsm.Job) bool { return jobspec.IsHeavy(j) || t.circuitOf(j).Pieces != "" }

// admissionRequest describes a submission to the scheduler.
func (t *Term) admissionRequest(c *fsm.SubmitJob) scheduler.AdmissionRequest {
	j := jobOfSubmission(c)
	splitProfile, needs := t.splitProfileOf(j)
	plans, _ := t.plansOf(j)
	return scheduler.AdmissionRequest{
		SplitProfile: splitProfile, Needs: needs, DevicesMax: int(c.WorkersMax),
		Tenant: c.Tenant, Spec: fsm.JobIDOf(c.Spec), RateKey: rateKey(&c.Statement), Class: scheduler.Class(c.Class),
		Cells: c.Cells, MemoryBytes: c.MemoryBytes, Plans: plans, WitnessBytes: largeWitnessBytes(&c.Statement), Level: t.jobLevel(j),
	}
}

// largeWitnessBytes returns the witness size of a job of a registered (user-defined) circuit. It returns 0 for any
// other job, whose witness is too small to matter.
func largeWitnessBytes(p *fsm.Statement) uint64 {
	if jobspec.KindOfJob(p).Key != jobspec.RegisteredKey {
		return 0
	}
	return p.WitnessBytes
}

// FitMemory lowers c.MemoryBytes to frugalBytes if that is less and no single device can run the fastest of the job's
// plans (the ways to prove it; see plans.go). frugalBytes is the job's memory in frugal mode, which recomputes rows
// instead of storing them. The log records only c.MemoryBytes, so this lets a later leader that lacks the plans still
// find a device for the job. A frugalBytes of zero means that a device never chooses frugal mode for the job by itself.
func (t *Term) FitMemory(c *fsm.SubmitJob, frugalBytes uint64) {
	if frugalBytes == 0 {
		return
	}
	request := t.admissionRequest(c)
	request.Plans = request.Plans.Fastest()
	// The fastest plan is runnable if it needs exactly one device, and nothing keeps the present workers from it.
	if n := t.scheduler.Need(request); n.Devices != 1 || n.Obstacles != 0 {
		c.MemoryBytes = min(c.MemoryBytes, frugalBytes)
	}
}

// jobOfSubmission returns a partial job, with only the fields that determine its circuit and its resource needs.
func jobOfSubmission(c *fsm.SubmitJob) *fsm.Job {
	return &fsm.Job{Statement: c.Statement, Demand: c.Demand, Subscriptions: []fsm.Subscription{{Tenant: c.Tenant}}}
}

// admissionError converts the scheduler's verdict to an API error. It returns nil if the job is admitted.
func admissionError(v scheduler.Verdict) error {
	if v.OK {
		return nil
	}
	err := fault.New(admissionCode(v.Code), "%s", v.Reason).After(v.RetryAfter)
	if v.Oversized {
		err.Err = scheduler.ErrOversized
	}
	return err
}

// CheckQueueLimits returns an error if the number of existing jobs rules out any new job of this tenant and class. It
// lets the caller refuse a submission without the cost of examining the job.
func (t *Term) CheckQueueLimits(tenant string, c scheduler.Class) error {
	return admissionError(t.scheduler.Full(t.cfg.Now(), tenant, c))
}

// CancelReservation returns a job's reservation, if it has one, to the scheduler. It is called when an admitted job is
// not accepted after all.
func (t *Term) CancelReservation(job fsm.JobID) {
	reservation := t.takeReservation(job)
	if reservation != 0 {
		t.scheduler.Release(reservation)
	}
}

// reserve stores a job's reservation, and cancels any earlier reservation for the same job.
func (t *Term) reserve(job fsm.JobID, r uint64) {
	t.CancelReservation(job)
	t.reservations[job] = r
}

// takeReservation removes and returns a job's reservation. It returns 0 if the job has no reservation.
func (t *Term) takeReservation(job fsm.JobID) uint64 {
	r := t.reservations[job]
	delete(t.reservations, job)
	return r
}

// admissionCodes maps the scheduler's reasons for refusing a submission to API error codes.
var admissionCodes = map[string]fault.Code{
	scheduler.CodeQueueFull:    fault.CodeQueueFull,
	scheduler.CodeTenantQuota:  fault.CodeTenantQuota,
	scheduler.CodeIntakeClosed: fault.CodeIntakeClosed,
	scheduler.CodeOverload:     fault.CodeOverload,
	scheduler.CodeNoDevice:     fault.CodeNoDevice,
	scheduler.CodeQuarantined:  fault.CodeQuarantined,
}

func admissionCode(code string) fault.Code {
	if c, ok := admissionCodes[code]; ok {
		return c
	}
	return fault.CodeOverload
}

// failureCodes maps the scheduler's reasons for failing an accepted job to API error codes.
var failureCodes = map[string]fault.Code{
	scheduler.CodeInvalidWitness: fault.CodeInvalidWitness,
	scheduler.CodeAttempts:       fault.CodeAttempts,
	scheduler.CodeProofRejected:  fault.CodeProofRejected,
	scheduler.CodeQuarantined:    fault.CodeQuarantined,
	scheduler.CodeNoDevice:       fault.CodeNoDevice,
	scheduler.CodeCallerAbsent:   fault.CodeCallerAbsent,
	scheduler.CodeBadFeed:        fault.CodeBadFeed,
	scheduler.CodeFeedStalled:    fault.CodeFeedStalled,
	scheduler.CodeTimeLimit:      fault.CodeTimeLimit,
	scheduler.CodeSuspectWorkers: fault.CodeSuspectWorkers,
}

func failureCode(code string) fault.Code {
	if c, ok := failureCodes[code]; ok {
		return c
	}
	return fault.CodeInternal
}
