package scheduler

import (
	"errors"
	"fmt"
	"time"
)

// ErrOversized is for callers to wrap in the error of an Oversized verdict.
var ErrOversized = errors.New("the job needs more memory than any device has")

// AdmissionRequest is a job that a client would like to submit.
type AdmissionRequest struct {
	Tenant      string
	Spec        [32]byte
	RateKey     string
	Class       Class
	Cells       uint64
	MemoryBytes uint64
	Plans       Plans
	// WitnessBytes is Job.AttachedBytes or Job.InputBytes.
	WitnessBytes uint64
	Level        uint32
	Needs        uint64
	SplitProfile SplitProfile
	DevicesMax   int
	MoreComing   bool // jobs are about to come, so that this one is not split
	// RefuseWithoutDevice refuses the job while there is no device, even though the leader is new.
	RefuseWithoutDevice bool
}

// AdmissionRequest describes the job before it is accepted.
func (j *Job) AdmissionRequest() AdmissionRequest {
	return AdmissionRequest{
		Tenant: j.Tenant, Spec: j.Spec, RateKey: j.RateKey, Class: j.Class, Cells: j.Cells, MemoryBytes: j.MemoryBytes, Plans: j.Plans,
		WitnessBytes: j.witnessBytes(), Level: j.Level, Needs: j.Needs, SplitProfile: j.SplitProfile, DevicesMax: j.DevicesMax,
	}
}

// job returns the fields of the job that decide which devices can prove it.
func (a *AdmissionRequest) job() *Job {
	j := &Job{
		Tenant: a.Tenant, MemoryBytes: a.MemoryBytes, Plans: a.Plans, InputBytes: a.WitnessBytes,
		Level: a.Level, Needs: a.Needs, SplitProfile: a.SplitProfile, DevicesMax: a.DevicesMax,
	}
	j.normalize()
	return j
}

// Verdict answers an Ask. With OK, Reservation keeps the job's place until JobAccepted or
// Release names it; without, RetryAfter says when to ask again, zero for never.
type Verdict struct {
	OK          bool
	Reservation uint64
	Code        string
	Reason      string
	RetryAfter  time.Duration
	// Oversized says that the workers are in order, but that the job needs more memory than they have, or than its
	// limits let it use. Such a refusal does not affect the cluster's health.
	Oversized bool
}

// Admit decides whether a job may be accepted: nothing of it is quarantined, some device or group
// can hold it (at least after an upgrade that is under way), counts are within bounds, and its tenant's
// work before it leaves it a bearable wait. A job of a tenant's own circuit may wait for any time.
func (s *Scheduler) Admit(now time.Time, a AdmissionRequest) Verdict {
	v := s.CheckAdmission(now, a)
	if v.OK {
		a.Class, a.Cells = min(a.Class, classCount-1), min(max(a.Cells, 1), cellsMax)
		v.Reservation = s.reservations.add(s, a)
		s.counters.Admitted++
	}
	return v
}

// CheckAdmission is Admit without a reservation. It is for an aggregation, whose work WorkAhead announces.
func (s *Scheduler) CheckAdmission(now time.Time, a AdmissionRequest) Verdict {
	s.advanceClock(now)
	s.reservations.removeExpired(s)
	a.Class = min(a.Class, classCount-1)
	v := s.admissionVerdict(a)
	if !v.OK {
		if v.Code == CodeNoDevice {
			s.refusedGroups.add(s.Need(a), s.now)
		}
		s.counters.Refused++
		s.recordTenantDecision("refuse", a.Tenant, jobKind(a.RateKey, a.Class)+": "+v.Reason)
	}
	return v
}

// Full says whether any job of a tenant and a class would be refused now for the number of
// unfinished ones. It is asked before it is known what the job is, which costs far more,
// and reserves nothing.
func (s *Scheduler) Full(now time.Time, tenant string, c Class) Verdict {
	s.advanceClock(now)
	s.reservations.removeExpired(s)
	v := s.checkJobLimits(tenant, min(c, classCount-1))
	if !v.OK {
		s.counters.Refused++
	}
	return v
}

// Need states what a job would need. It counts no refusal.
func (s *Scheduler) Need(a AdmissionRequest) Need { return s.groups.need(a.job()) }

// HasDeviceFor tells whether some device has that memory and that software level.
func (s *Scheduler) HasDeviceFor(memory uint64, level uint32) bool {
	a := AdmissionRequest{MemoryBytes: memory, Level: level}
	return s.groups.firstCapableDevice(s.candidateJob(a.job())) >= 0
}

// Release gives a reservation back: the job was not accepted after all.
func (s *Scheduler) Release(reservation uint64) { s.reservations.release(s, reservation) }

func (s *Scheduler) admissionVerdict(a AdmissionRequest) Verdict {
	if _, bad := s.quarantine.specs[specKey{a.Tenant, a.Spec}]; bad {
		return Verdict{Code: CodeQuarantined, Reason: "this spec is quarantined for this tenant"}
	}
	if until := s.quarantine.intakeClosedUntil[a.Tenant]; s.now.Before(until) {
		return Verdict{Code: CodeIntakeClosed, Reason: "several specs of this tenant were quarantined", RetryAfter: until.Sub(s.now)}
	}
	expected := s.now.Before(s.joinGraceUntil) && !a.RefuseWithoutDevice || s.config.DeviceWait > 0
	if n := s.Need(a); n.isStranded() && !n.upgrading && (n.Obstacles != NoDevice || !expected) {
		return Verdict{Code: CodeNoDevice, Reason: n.Reason, RetryAfter: min(s.config.Lease, noDeviceRetryMax), Oversized: n.Obstacles&workerFaults == 0}
	}
	if v := s.checkJobLimits(a.Tenant, a.Class); !v.OK {
		return v
	}
	if isRegistered(a.RateKey) {
		return Verdict{OK: true}
	}
	if wait := s.predictWait(a); wait > s.config.WaitMax {
		return Verdict{
			Code: CodeOverload, Reason: fmt.Sprintf("the job would wait %s, but the limit is %s", roundDuration(wait), s.config.WaitMax),
			RetryAfter: retryAfter(wait - s.config.WaitMax),
		}
	}
	return Verdict{OK: true}
}

// noDeviceRetryMax keeps a long lease from delaying a client whose worker is about to connect.
const noDeviceRetryMax = 10 * time.Second

// jobsPerFreePlace keeps the end of the queue for tenants with few jobs: a tenant must leave a free place for so many
// of its own jobs.
const jobsPerFreePlace = 10

// checkJobLimits refuses what would be one job too many.
func (s *Scheduler) checkJobLimits(tenant string, c Class) Verdict {
	n, own := s.unfinishedCount(), s.unfinishedCountOf(tenant)
	switch limit := s.fairness.limitsOf(tenant).Jobs; {
	case n >= s.jobsLimit(c) && !(own == 0 && n < s.config.JobsMax && s.oneTenantHasAllJobs()):
		return Verdict{Code: CodeQueueFull, Reason: fmt.Sprintf("%d jobs are unfinished, and the limit for class %s is %d", n, c, s.jobsLimit(c)), RetryAfter: s.retryAfterOneJob(n)}
	case own >= limit:
		return Verdict{Code: CodeTenantQuota, Reason: fmt.Sprintf("the tenant has %d unfinished jobs, and its limit is %d", own, limit), RetryAfter: s.retryAfterOneJob(n)}
	case s.exceedsQueueShare(tenant, c), own == s.config.JobsMax-1 && s.oneTenantHasAllJobs():
		return Verdict{Code: CodeQueueFull, Reason: fmt.Sprintf("%d jobs are unfinished, and the last places are kept for tenants with fewer jobs", n), RetryAfter: s.retryAfterOneJob(n)}
	}
	return Verdict{OK: true}
}

// whyNoDevice is the reason of a refusal when no device takes work.
func (s *Scheduler) whyNoDevice() string {
	quarantined := 0
	for _, d := range s.devices {
		if d.quarantined {
			quarantined++
		}
	}
	switch {
	case len(s.devices) == 0:
		return "no worker is connected"
	case quarantined == len(s.devices):
		return "every device is quarantined"
	case quarantined == 0:
		return "every device is drained"
	}
	return "every device is drained or quarantined"
}

// jobsLimit keeps the last tenth for consensus.
func (s *Scheduler) jobsLimit(c Class) int {
	if c == Consensus {
		return s.config.JobsMax
	}
	return s.config.JobsMax - s.config.JobsMax/10
}

// oneTenantHasAllJobs reports whether one tenant has all unfinished jobs. In a small queue, its consensus jobs can
// take the places that crowds keeps free. The last place is then kept for the first job of another tenant.
func (s *Scheduler) oneTenantHasAllJobs() bool {
	n := s.unfinishedCount()
	for name := range s.fairness.tenants { // At most one tenant matches.
		if n > jobsPerFreePlace && s.unfinishedCountOf(name) == n {
			return true
		}
	}
	return false
}

// exceedsQueueShare tells whether another job of the tenant would take one of the places that are kept for tenants with few jobs.
// A consensus job is judged by the tenant's consensus jobs alone.
func (s *Scheduler) exceedsQueueShare(tenant string, c Class) bool {
	own := s.unfinishedCountOf(tenant)
	if t := s.fairness.tenants[tenant]; t != nil && c == Consensus {
		own = t.consensusJobs
	}
	return own >= jobsPerFreePlace*max(s.jobsLimit(Transaction)-s.unfinishedCount(), 1)
}

func (s *Scheduler) unfinishedCount() int { return len(s.jobs) + s.reservations.count() }

func (s *Scheduler) unfinishedCountOf(tenant string) int {
	if t := s.fairness.tenants[tenant]; t != nil {
		return t.jobCount + t.reservationCount
	}
	return 0
}

// retryAfterOneJob is how long the devices need for one of n jobs, on average.
func (s *Scheduler) retryAfterOneJob(n int) time.Duration {
	return retryAfter(s.backlog(classCount-1) / time.Duration(max(n, 1)))
}

// retryAfter is between one second and ten minutes, in whole seconds: what a client can be
// told.
func retryAfter(d time.Duration) time.Duration {
	return min(max((d+time.Second-1).Truncate(time.Second), time.Second), 10*time.Minute)
}
