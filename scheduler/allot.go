package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// Among unlike devices, to give each job to whoever finishes it first wastes the fast ones on what others do as
// well, and leaves long jobs for last. So what has not begun is allotted as a whole: how many jobs of each lot
// each device is to have. The order of the queue still says which.

const (
	// speedRatioMin is how many times slower a device must be at some lot.
	speedRatioMin = 3
	// Beyond these there is no allotment: it is made anew in every step.
	allotDevicesMax, allotJobTypesMax, allotJobsMax = 16, 8, 256
	// allotGainMin is what taking parts back must save.
	allotGainMin = 0.01
	// movesMax is how often a job is asked back: the next step's deal may be another.
	movesMax = 2
	// consensusDelayMax is how much longer than on the fastest device a consensus job may run.
	consensusDelayMax = 2 * time.Second
	// allotWaitMax is how long jobs that keep coming may have one wait for its allotted device.
	allotWaitMax = 5 * time.Second
)

// jobType is jobs that are alike.
type jobType struct {
	rate          int
	cells, memory uint64
	level         uint32
	needs         uint64
}

func jobTypeOf(j *job) jobType { return jobType{j.rateIndex, j.Cells, j.MemoryBytes, j.Level, j.Needs} }

// allotment is that of one step.
type allotment struct {
	devices  []*device
	jobTypes []jobType
	loads    []deviceLoad // by device
}

// jobAllotment bounds how much allotments can delay a job.
type jobAllotment struct {
	delayedSince time.Time // when an allotment first made it wait
	moves        int       // how often an allotment has asked for it back
}

// isAllottable tells whether the job goes where an allotment says.
func (s *Scheduler) isAllottable(j *job) bool {
	if j.needsSpecialPlacement() || len(j.blame.avoided) > 0 || j.Priority != 0 || j.tenant.limits.Devices > 0 {
		return false
	}
	return j.allotment.delayedSince.IsZero() || s.lastArrivalAt.Sub(j.allotment.delayedSince) < allotWaitMax
}

// remainingAllotment is how many more such jobs the device is to have; nil if the allotment does not say.
func (s *Scheduler) remainingAllotment(d *device, j *job) *int {
	if a := s.allotment; a != nil && s.isAllottable(j) {
		if i, k := slices.Index(a.devices, d), slices.Index(a.jobTypes, jobTypeOf(j)); i >= 0 && k >= 0 {
			return &a.loads[i].count[k]
		}
	}
	return nil
}

// allot makes the step's allotment, and asks for the parts back that are better elsewhere.
func (s *Scheduler) allot() {
	s.allotment = nil
	if s.now.Before(s.holdOffUntil) || len(s.devices) > allotDevicesMax || s.queuedCount() > allotJobsMax {
		return
	}
	a := new(allotment)
	var queued []*job
	var movable []*lease
	for _, d := range s.devices {
		if !s.isUsable(d) || s.groups.heldFor(d) != nil || s.isGPUTakenByOtherSlot(d) {
			continue
		}
		if !s.isTrusted(d) || s.isRunningLate(d) || d.reservedFor != nil || !d.worker.reclaimAt.IsZero() {
			return // nobody waits for such a one
		}
		a.devices = append(a.devices, d)
		for _, l := range d.queue {
			if l.isMovable() && l.thief == nil && len(l.job.leases) == 1 && s.isAllottable(l.job) && (l.isBeingRevoked() || l.job.allotment.moves < movesMax) {
				movable = append(movable, l)
			}
		}
	}
	for _, c := range s.classes {
		queued = append(queued, c.jobs.items...)
	}
	queued = slices.DeleteFunc(queued, func(j *job) bool { return !s.isAllottable(j) })
	if len(queued)+len(movable) < 2 || !s.fillAllotment(a, queued, movable) {
		return
	}
	s.allotment = a
	var counts [allotJobTypesMax]int
	for _, j := range queued {
		counts[slices.Index(a.jobTypes, jobTypeOf(j))]++
	}
	unassign := func(loads []deviceLoad, revoking bool) {
		for _, l := range movable {
			if k := slices.Index(a.jobTypes, jobTypeOf(l.job)); l.isBeingRevoked() == revoking {
				loads[slices.Index(a.devices, l.device)].finishTime -= float64(l.device.predictRunTime(l.job))
				counts[k]++
			}
		}
	}
	unassign(a.loads, true)
	rebalanced := slices.Clone(a.loads)
	end := balanceLoads(a.loads, counts[:len(a.jobTypes)])
	unassign(rebalanced, false)
	if len(movable) > 0 && balanceLoads(rebalanced, counts[:len(a.jobTypes)]) < (1-allotGainMin)*end {
		a.loads = rebalanced
		s.revokeBeyondAllotment(movable)
	}
}

// fillAllotment fills in lots and times, and tells whether there is anything to gain.
func (s *Scheduler) fillAllotment(a *allotment, jobs []*job, movable []*lease) (speedsDiffer bool) {
	for _, l := range movable {
		jobs = append(jobs, l.job)
	}
	for _, d := range a.devices {
		a.loads = append(a.loads, deviceLoad{finishTime: float64(s.freeAt(d).Sub(s.now))})
	}
	for _, j := range jobs {
		if slices.Contains(a.jobTypes, jobTypeOf(j)) {
			continue
		} else if len(a.jobTypes) == allotJobTypesMax {
			return false
		}
		least, most := durationMax, time.Duration(0)
		for _, d := range a.devices {
			if s.allows(forLater, j, d) {
				least, most = min(least, d.predictRunTime(j)), max(most, d.predictRunTime(j))
			}
		}
		for i, d := range a.devices {
			runTime := d.predictRunTime(j)
			if !s.allows(forLater, j, d) || j.Class == Consensus && runTime > least+consensusDelayMax {
				runTime = durationMax
			}
			a.loads[i].timePerJob[len(a.jobTypes)] = float64(runTime)
		}
		if most == 0 {
			return false
		}
		a.jobTypes, speedsDiffer = append(a.jobTypes, jobTypeOf(j)), speedsDiffer || most >= speedRatioMin*least
	}
	return speedsDiffer
}

// revokeBeyondAllotment counts the parts that devices hold against their shares, and asks for the others back.
func (s *Scheduler) revokeBeyondAllotment(movable []*lease) {
	for _, l := range movable {
		switch left := s.remainingAllotment(l.device, l.job); {
		case l.isBeingRevoked():
		case *left > 0:
			*left--
		default:
			const reason = "the waiting jobs finish earlier if another device runs this job"
			s.recordDecision(Decision{Kind: "steal-asked", Job: l.job.ID, From: l.device.id, Fence: l.fence, Reason: reason})
			s.revokeIfUnstarted(l, nil, "steal: "+reason)
			l.job.allotment.moves++
			l.job.allotment.delayedSince = cmp.Or(l.job.allotment.delayedSince, s.now)
		}
	}
}
