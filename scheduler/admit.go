package scheduler

import (
	"errors"
	"fmt"
	"time"

	"rpp-node/scheduler/costmodel"
)

// An overloaded cluster should refuse a job at once, rather than accept it and prove it far too late or not at all. The
// leader therefore calls Admit before it writes a new job to the Raft log.
//
// The scheduler gets the job only after that write, so concurrent submissions could all pass the same check, and exceed
// a limit together. To prevent that, an admitted job holds a reservation meanwhile, which counts as an unfinished job.

// ErrOversized is the error that callers should wrap when they report a Verdict with Oversized set.
var ErrOversized = errors.New("the job needs more memory than any device has")

// AdmissionRequest describes a job that a client would like to submit. Fields without a comment are as in Job. In
// short, Spec is the digest of the job's description, Cells is its size in trace elements, RateKey selects the measured
// speeds that predict its time, Plans are its ways of trading time for memory, and Level and Needs are the software
// level and the device features that it requires.
type AdmissionRequest struct {
	Tenant      string
	Spec        [32]byte
	RateKey     string
	Class       Class
	Cells       uint64
	MemoryBytes uint64
	Plans       costmodel.Plans
	// WitnessBytes is Job.AttachedBytes or Job.InputBytes.
	WitnessBytes uint64
	Level        uint32
	Needs        uint64
	SplitProfile costmodel.SplitProfile
	DevicesMax   int
	MoreComing   bool // further jobs are about to arrive, so this job should not be split over idle devices
	// RefuseWithoutDevice refuses the job while there is no device, even within Config.JoinGrace of the election. It
	// does not override Config.DeviceWait.
	RefuseWithoutDevice bool
}

// AdmissionRequest returns the request with which to admit the job.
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

// Verdict answers an AdmissionRequest. If OK is true, Reservation keeps the job's place until it is passed to
// JobAccepted or Release, or expires. Otherwise Code and Reason explain the refusal, and RetryAfter is how long the
// client should wait before it tries again. A RetryAfter of zero means that a retry is pointless.
type Verdict struct {
	OK          bool
	Reservation uint64
	Code        string
	Reason      string
	RetryAfter  time.Duration
	// Oversized is true if the workers are healthy, but the job needs more memory than they have, or than its limits
	// let it use. Such a refusal does not affect the cluster's health.
	Oversized bool
}

// Admit decides whether a job may be accepted, and reserves a place for it if so. It requires, in this order, that:
//
//   - the spec is not quarantined for the tenant, and the tenant is not barred from submitting jobs;
//   - some device or group of devices can hold the job, at least after an upgrade that is under way, or there is no
//     device at all but workers are expected;
//   - the numbers of unfinished jobs are within their limits;
//   - the predicted wait is at most Config.WaitMax, unless the job is for a circuit that a tenant has registered.
func (s *Scheduler) Admit(now time.Time, a AdmissionRequest) Verdict {
	v := s.CheckAdmission(now, a)
	if v.OK {
		// CheckAdmission has clamped only its own copy of the request.
		a.Class, a.Cells = min(a.Class, classCount-1), min(max(a.Cells, 1), cellsMax)
		v.Reservation = s.reservations.add(s, a)
		s.counters.Admitted++
	}
	return v
}

// CheckAdmission is Admit without a reservation. It is used for an aggregation (a tree of jobs that combines proofs),
// whose work the event WorkAhead announces instead.
func (s *Scheduler) CheckAdmission(now time.Time, a AdmissionRequest) Verdict {
	s.advanceClock(now)
	s.reservations.removeExpired(s)
	a.Class = min(a.Class, classCount-1)
	v := s.admissionVerdict(a)
	if !v.OK {
		if v.Code == CodeNoDevice {
			s.refusedGroups.add(s.Need(a), s.now) // The autoscaling metric counts the refusal as demand.
		}
		s.counters.Refused++
		s.recordTenantDecision("refuse", a.Tenant, jobKind(a.RateKey, a.Class)+": "+v.Reason)
	}
	return v
}

// Full checks only the limits on unfinished jobs, and returns a refusal if they would refuse any job of the tenant and
// class. The leader calls it before the far more costly work of finding out what the job is. It reserves nothing.
func (s *Scheduler) Full(now time.Time, tenant string, c Class) Verdict {
	s.advanceClock(now)
	s.reservations.removeExpired(s)
	v := s.checkJobLimits(tenant, min(c, classCount-1))
	if !v.OK {
		s.counters.Refused++
	}
	return v
}

// Need returns the devices and memory that a job would need, and any obstacles. It does not count as a refusal.
func (s *Scheduler) Need(a AdmissionRequest) Need { return s.groups.need(a.job()) }

// HasDeviceFor reports whether some device in service has that much memory and supports that software level.
func (s *Scheduler) HasDeviceFor(memory uint64, level uint32) bool {
	a := AdmissionRequest{MemoryBytes: memory, Level: level}
	return s.groups.firstCapableDevice(s.candidateJob(a.job())) >= 0
}

// Release cancels the reservation of a job that was admitted, but then not accepted.
func (s *Scheduler) Release(reservation uint64) { s.reservations.release(s, reservation) }

// admissionVerdict checks the conditions that Admit lists.
func (s *Scheduler) admissionVerdict(a AdmissionRequest) Verdict {
	if _, bad := s.quarantine.specs[specKey{a.Tenant, a.Spec}]; bad {
		return Verdict{Code: CodeQuarantined, Reason: "this spec is quarantined for this tenant"}
	}
	if until := s.quarantine.intakeClosedUntil[a.Tenant]; s.now.Before(until) {
		return Verdict{Code: CodeIntakeClosed, Reason: "several specs of this tenant were quarantined", RetryAfter: until.Sub(s.now)}
	}
	// A cluster without any device still admits jobs while workers reconnect to a new leader, or if it is configured
	// to wait for workers.
	reconnecting := s.now.Before(s.joinGraceUntil) && !a.RefuseWithoutDevice
	workersExpected := reconnecting || s.config.DeviceWait > 0
	need := s.Need(a)
	waitsForWorkers := need.Obstacles == NoDevice && workersExpected
	// A stranded job cannot run until a worker or a limit changes. It is admitted only if such a change is expected.
	changeExpected := need.upgrading || waitsForWorkers
	if need.isStranded() && !changeExpected {
		workersHealthy := need.Obstacles&workerFaults == 0
		return Verdict{Code: CodeNoDevice, Reason: need.Reason, RetryAfter: min(s.config.Lease, noDeviceRetryMax), Oversized: workersHealthy}
	}
	if v := s.checkJobLimits(a.Tenant, a.Class); !v.OK {
		return v
	}
	if isRegistered(a.RateKey) { // Jobs of tenants' own circuits are meant to queue, even for days.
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

// jobsPerFreePlace keeps the last places in the queue for tenants with few jobs. A tenant must leave one place free for
// every jobsPerFreePlace of its own jobs.
const jobsPerFreePlace = 10

// checkJobLimits returns a refusal if one more job of the tenant and class would exceed a limit on unfinished jobs.
// Besides the cluster's limit and the tenant's quota, three rules keep places free, so that one busy tenant cannot shut
// out urgent jobs or other tenants. For example, Config.JobsMax is 20, and only tenant A has jobs, mostly ordinary:
//
//	jobs of A   refused                   reason
//	17          ordinary jobs of A        the last ordinary place is for tenants with few jobs (exceedsQueueShare)
//	18          ordinary jobs of A        the last tenth of the queue is for consensus jobs (jobsLimit)
//	19          consensus jobs of A too   the last place is for another tenant (oneTenantHasAllJobs)
//
// In each row, another tenant's first job is admitted, whatever its class.
func (s *Scheduler) checkJobLimits(tenant string, c Class) Verdict {
	total, own := s.unfinishedCount(), s.unfinishedCountOf(tenant)
	quota := s.fairness.limitsOf(tenant).Jobs
	// These are the two sides of the third rule: a new tenant may take the last place, and the only tenant may not.
	mayTakeKeptPlace := func() bool { return own == 0 && total < s.config.JobsMax && s.oneTenantHasAllJobs() }
	wouldFillQueueAlone := func() bool { return own == s.config.JobsMax-1 && s.oneTenantHasAllJobs() }
	refuse := func(code, reason string) Verdict {
		return Verdict{Code: code, Reason: reason, RetryAfter: s.retryAfterOneJob(total)}
	}
	switch {
	case total >= s.jobsLimit(c) && !mayTakeKeptPlace():
		return refuse(CodeQueueFull, fmt.Sprintf("%d jobs are unfinished, and the limit for class %s is %d", total, c, s.jobsLimit(c)))
	case own >= quota:
		return refuse(CodeTenantQuota, fmt.Sprintf("the tenant has %d unfinished jobs, and its limit is %d", own, quota))
	case s.exceedsQueueShare(tenant, c) || wouldFillQueueAlone():
		return refuse(CodeQueueFull, fmt.Sprintf("%d jobs are unfinished, and the last places are kept for tenants with fewer jobs", total))
	}
	return Verdict{OK: true}
}

// whyNoDevice returns the reason for a refusal when no device takes work.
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

// jobsLimit returns the number of unfinished jobs at which a job of the class is refused. The last tenth of the queue
// is kept for consensus jobs, which are the most urgent class.
func (s *Scheduler) jobsLimit(c Class) int {
	if c == Consensus {
		return s.config.JobsMax
	}
	return s.config.JobsMax - s.config.JobsMax/10
}

// oneTenantHasAllJobs reports whether there are more than jobsPerFreePlace unfinished jobs, all of one tenant. This
// matters in a small queue, which that tenant could fill with too few consensus jobs for exceedsQueueShare to stop it.
func (s *Scheduler) oneTenantHasAllJobs() bool {
	n := s.unfinishedCount()
	for name := range s.fairness.tenants { // At most one tenant matches.
		if n > jobsPerFreePlace && s.unfinishedCountOf(name) == n {
			return true
		}
	}
	return false
}

// exceedsQueueShare reports whether another job of the tenant would take one of the places that are kept for tenants
// with few jobs. For example, with 5 places left below the limit for ordinary jobs, a tenant with 50 or more jobs is
// refused. For a consensus job, only the tenant's consensus jobs are counted.
func (s *Scheduler) exceedsQueueShare(tenant string, c Class) bool {
	own := s.unfinishedCountOf(tenant)
	if t := s.fairness.tenants[tenant]; t != nil && c == Consensus {
		own = t.consensusJobs
	}
	placesLeft := max(s.jobsLimit(Transaction)-s.unfinishedCount(), 1) // Transaction is an ordinary class.
	return own >= jobsPerFreePlace*placesLeft
}

func (s *Scheduler) unfinishedCount() int { return len(s.jobs) + s.reservations.count() }

func (s *Scheduler) unfinishedCountOf(tenant string) int {
	if t := s.fairness.tenants[tenant]; t != nil {
		return t.jobCount + t.reservationCount
	}
	return 0
}

// retryAfterOneJob returns a retry delay of the average time that the cluster needs for one of its n unfinished jobs.
func (s *Scheduler) retryAfterOneJob(n int) time.Duration {
	return retryAfter(s.backlog(classCount-1) / time.Duration(max(n, 1)))
}

// retryAfter turns d into a retry delay for a client. It rounds up to whole seconds, between one second and ten
// minutes.
func retryAfter(d time.Duration) time.Duration {
	return min(max((d+time.Second-1).Truncate(time.Second), time.Second), 10*time.Minute)
}
