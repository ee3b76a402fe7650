package scheduler

import (
	"cmp"
	"fmt"
	"time"

	"rpp-node/scheduler/costmodel"
)

// A job can be accepted and then have nowhere to run, for example because the only worker with enough memory has gone.
// Such a job is stranded: no device can prove it, and no group of devices can share it. It should not wait for ever,
// and it should not hold up the jobs that can run. checkStranded therefore sorts the queued jobs into three cases:
//
//	devices                         stranded  in the queue and in the predicted wait
//	some can prove the job          no        yes
//	there are none                  yes       yes
//	there are only unsuitable ones  yes       normally not: the job is parked
//
// A parked job keeps the state JobQueued, and returns to the queue when a suitable device appears. A job that stays
// stranded for too long fails (see strandedLimit). Until then, its status says what it lacks.

// strandedCheckInterval is the usual time between two checks for stranded jobs.
const strandedCheckInterval = 5 * time.Second

// checkStranded marks, parks, requeues and fails jobs according to whether they are stranded. Step calls it for every
// event, but it returns at once unless a check is due.
func (s *Scheduler) checkStranded(e Event) {
	if !s.isStrandedCheckDue(e) {
		return
	}
	interval := strandedCheckInterval
	if s.config.DeviceWait != 0 {
		interval = min(s.config.DeviceWait, interval)
	}
	s.strandedCheckAt = s.now.Add(interval)
	anyDevice := s.HasDeviceFor(0, 0) // for a job without any requirements
	needs := needCache{}
	failed := 0
	affected := s.strandedJobs(needs, anyDevice)
	for _, j := range affected {
		reason := s.whyStranded(needs, j)
		j.strandedFor = reason
		devicesInadequate := reason != "" && anyDevice
		// Partial work is a proof that awaits comparison with a second proof, or the helpers of an earlier attempt at a
		// split proof. Nor is a job parked while devices are held for it to replace a lost coordinator.
		hasPartialWork := len(j.checks.roundResults) > 0 || len(j.groupState.helpers) > 0
		shouldPark := devicesInadequate && !hasPartialWork && !s.groups.awaitsTakeOver(j)
		s.setParked(j, shouldPark)
		if reason == "" { // The job is no longer stranded.
			j.strandedSince = time.Time{}
			s.enqueue(j, waitingFor(WaitTurn))
			continue
		}
		s.enqueue(j, explanation{wait: WaitWorker, detail: reason}) // A parked job gets the text, but stays out of the queue.
		j.strandedSince = cmp.Or(j.strandedSince, s.now)
		wait, code := s.strandedLimit(j)
		// No worker could reach a leader that was suspended, so the wait begins again, as after an election.
		waitedTooLong := wait > 0 && s.now.Sub(j.strandedSince) >= wait && s.now.Sub(s.resumedAt) >= wait
		if waitedTooLong && failed < strandedFailuresMax {
			failed++
			s.failJob(j, code, fmt.Sprintf("the job has waited %s for a worker: %s", wait, reason))
		}
	}
	s.cohorts.update(affected...)
}

// isStrandedCheckDue reports whether it is time for a check, or the event may have brought a device for a parked job.
func (s *Scheduler) isStrandedCheckDue(e Event) bool {
	// Without a DeviceWait, the checks begin only once workers have had time to reconnect to a new leader.
	checksHaveBegun := s.config.DeviceWait > 0 || !s.now.Before(s.joinGraceUntil)
	due := checksHaveBegun && !s.now.Before(s.strandedCheckAt)
	switch e.(type) {
	case WorkerJoined, Drain, DeviceLifted, WorkerLifted, TenantsChanged, PlansKnown:
		due = due || s.parkedCount > 0
	}
	return due
}

// strandedLimit returns how long a job may be stranded, or 0 for no limit, and the code with which it then fails.
//
// The limit is normally Config.DeviceWait. A job that could run only on its suspects has a separate limit. Suspects are
// workers that are barred from a zero-knowledge job, because they may have caused a failed check of its proof.
func (s *Scheduler) strandedLimit(j *job) (wait time.Duration, code string) {
	if s.suspicion.isBlockedBySuspects(&j.Job) {
		return suspectsWait, CodeSuspectWorkers
	}
	return s.config.DeviceWait, CodeNoDevice
}

// requirements holds the properties of a job that decide whether a device or a group can prove it. A thousand jobs
// with equal requirements are compared with the devices only once.
type requirements struct {
	memory       uint64
	plans        *costmodel.DevicePlan // &Job.Plans[0]; it stands for the slice, which jobs share but a map key cannot contain
	witness      uint64
	level        uint32
	needs        uint64
	splitProfile costmodel.SplitProfile
	devicesMax   int
	tenant       string // Its limit on devices applies, and any placement rule may depend on it.
	suspects     *Suspects
}

func requirementsOf(j *job) requirements {
	var plans *costmodel.DevicePlan
	if len(j.Plans) > 0 {
		plans = &j.Plans[0]
	}
	return requirements{
		memory:       j.MemoryBytes,
		plans:        plans,
		witness:      j.witnessBytes(),
		level:        j.Level,
		needs:        j.Needs,
		splitProfile: j.SplitProfile,
		devicesMax:   j.DevicesMax,
		tenant:       j.Tenant,
		suspects:     j.Suspects,
	}
}

// needCache holds the Need of the jobs with each set of requirements, while the devices do not change.
type needCache map[requirements]Need

func (p *groups) cachedNeed(cache needCache, j *job) Need {
	key := requirementsOf(j)
	n, known := cache[key]
	if !known {
		n = p.need(&j.Job)
		cache[key] = n
	}
	return n
}

// whyStranded returns the reason why the job's requirements cannot be met, or "" if they can.
func (s *Scheduler) whyStranded(needs needCache, j *job) string {
	if n := s.groups.cachedNeed(needs, j); n.isStranded() {
		return n.Reason
	}
	return ""
}

// overdueJobs returns the jobs that were stranded at the given time or earlier.
func (c *cohort) overdueJobs(latest time.Time) (overdue []*job) {
	if c.strandedSince.After(latest) {
		return nil
	}
	c.strandedSince = c.jobs.first().strandedSince
	for _, j := range c.jobs.items {
		if !j.strandedSince.After(latest) {
			overdue = append(overdue, j)
		}
		if j.strandedSince.Before(c.strandedSince) {
			c.strandedSince = j.strandedSince
		}
	}
	return overdue
}

// strandedJobs returns the queued jobs that are stranded, or were at the last check, oldest first. It omits the jobs of a
// cohort for which the check would change nothing.
func (s *Scheduler) strandedJobs(needs needCache, anyDevice bool) (affected []*job) {
	for j := range s.cohorts.singles {
		if j.state == JobQueued && (s.whyStranded(needs, j) != "" || !j.strandedSince.IsZero()) {
			affected = append(affected, j)
		}
	}
	for _, c := range s.cohorts.byKey {
		reason := s.whyStranded(needs, c.jobs.first())
		shouldPark := reason != "" && anyDevice
		switch {
		case reason != c.strandedFor || shouldPark != c.parked:
			affected = append(affected, c.jobs.items...)
		case reason != "" && s.config.DeviceWait > 0:
			affected = append(affected, c.overdueJobs(s.now.Add(-s.config.DeviceWait))...)
		}
	}
	sortByAge(affected)
	return affected
}

// setParked parks or unparks a queued job. After unparking, the caller must put the job back in the queue.
func (s *Scheduler) setParked(j *job, parked bool) {
	if j.parked == parked {
		return
	}
	j.parked = parked
	countsInPredictedWait := !parked
	s.accountJob(j, countsInPredictedWait)
	change := -1
	if parked {
		change = 1
		s.dequeue(j)
	}
	s.parkedCount += change
	if j.Level&LevelAggregates != 0 {
		j.tenant.parkedAggregationJobs += change
	}
}

// viewParked adds the parked jobs to a view.
func (s *Scheduler) viewParked(v *View) {
	if s.parkedCount == 0 {
		return
	}
	var oldest *job
	for j, totals := range s.cohorts.representatives() {
		if !j.parked {
			continue
		}
		if !j.caller.absent {
			v.Classes[j.Class].Queued += totals.count
		}
		if oldest == nil || j.isOlderThan(oldest) {
			oldest = j
		}
	}
	v.Stranded, v.StrandedReason = s.parkedCount, s.groups.need(&oldest.Job).Reason
}
