package leaderstate

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/scheduler"
)

// Admit asks whether a job may be proposed now, and reserves its place: the reservation is
// used up when the job is accepted, given back by Forget, and expires.
func (t *Term) Admit(c *fsm.SubmitJob, more bool) error {
	job := fsm.JobIDOf(c.Spec)
	if t.acceptIndexes[job] != 0 { // it is on its way: a further subscription costs nothing
		return nil
	}
	request := t.admissionRequest(c)
	request.MoreComing = more
	// No worker is about to reconnect, and any future worker is unlikely to suit a heavy job by chance.
	request.RefuseWithoutDevice = request.Level >= fsm.HeavyVersion && !t.hasWorkers
	v := t.scheduler.Admit(t.cfg.Now(), request)
	if v.OK {
		t.reserve(job, v.Reservation)
	}
	return admissionError(v)
}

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

// largeWitnessBytes is the size of a registered job's witness. That of any other job is too small to count.
func largeWitnessBytes(p *fsm.Statement) uint64 {
	if jobspec.KindOfJob(p).Key != jobspec.RegisteredKey {
		return 0
	}
	return p.WitnessBytes
}

// FitMemory lowers a job's recorded memory to frugalBytes if no device holds its fastest plan. A leader without the job's
// plans then still finds a device for it. Zero means that a device never chooses frugal mode for the job by itself.
func (t *Term) FitMemory(c *fsm.SubmitJob, frugalBytes uint64) {
	if frugalBytes == 0 {
		return
	}
	request := t.admissionRequest(c)
	request.Plans = request.Plans.Fastest()
	if n := t.scheduler.Need(request); n.Devices != 1 || n.Obstacles != 0 {
		c.MemoryBytes = min(c.MemoryBytes, frugalBytes)
	}
}

// jobOfSubmission returns the parts of a job that decide its circuit and its shape.
func jobOfSubmission(c *fsm.SubmitJob) *fsm.Job {
	return &fsm.Job{Statement: c.Statement, Demand: c.Demand, Subscriptions: []fsm.Subscription{{Tenant: c.Tenant}}}
}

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

// CheckQueueLimits refuses if any new job of a tenant and a class would be refused now for the number
// of jobs there are. It spares the work of finding out what the job is.
func (t *Term) CheckQueueLimits(tenant string, c scheduler.Class) error {
	return admissionError(t.scheduler.Full(t.cfg.Now(), tenant, c))
}

// CancelReservation gives a reservation back: the job was not accepted after all.
func (t *Term) CancelReservation(job fsm.JobID) {
	if r := t.takeReservation(job); r != 0 {
		t.scheduler.Release(r)
	}
}

// reserve keeps a job's reservation. Of two for one job the first is given back.
func (t *Term) reserve(job fsm.JobID, r uint64) {
	t.CancelReservation(job)
	t.reservations[job] = r
}

// takeReservation takes a job's reservation, zero if it has none.
func (t *Term) takeReservation(job fsm.JobID) uint64 {
	r := t.reservations[job]
	delete(t.reservations, job)
	return r
}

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
