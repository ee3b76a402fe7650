package scheduler

import "slices"

// This file keeps small devices from idling behind a job that they cannot prove (head-of-line blocking).
//
// The queue is divided into flows, each of which holds a tenant's jobs with similar needs. For example, let a flow have
// jobs A and B, which need 24 GiB each, and let A forbid a split. The only large device is busy, and four devices of
// 16 GiB are idle. A has to wait, but the small devices could prove B together, as a group.
//
// placeQueuedJobs finds B with the last of three tries:
//
//  1. Scheduler.placeJob tries the first job of the flow.
//  2. Scheduler.placeLaterJob tries a later job that a single device could take.
//  3. groups.placeLaterJob tries a later job that fits the idle devices only as a group.

// placeLaterJob tries to place another job of a flow whose first job stays queued, and reports whether it placed a job.
// It tries the two jobs of chooseLaterJobs in turn. available lists the devices that can take work.
func (p *groups) placeLaterJob(f *flow, available []*device) bool {
	first := f.jobs.first()
	if f.jobs.len() < 2 || first.tenant.remainingDevices() < 2 {
		return false
	}
	idle := slices.DeleteFunc(slices.Clone(available), func(d *device) bool {
		willBeReclaimed := !d.worker.reclaimAt.IsZero() // Its worker has announced that its process will be taken away.
		return !p.s.isIdle(d) || willBeReclaimed
	})
	// If one idle device is large enough for every job of the flow, no job fits only as a group.
	flowBytesBound := uint64(1) << min(f.memoryBits, 63) // Each job needs less than 2^memoryBits bytes.
	fitsEveryJob := func(d *device) bool {
		return d.memoryBytes >= flowBytesBound && levelSupports(d.worker.level, f.level)
	}
	if len(idle) < 2 || slices.ContainsFunc(idle, fitsEveryJob) {
		return false
	}
	earliest, shortest := p.chooseLaterJobs(f, first, idle)
	if earliest != nil {
		placed := p.s.placeJob(earliest)
		if placed {
			return true
		}
	}
	if shortest == nil || shortest == earliest {
		return false
	}
	return p.s.placeJob(shortest)
}

// chooseLaterJobs chooses the jobs that are worth a call of placeJob, among the flow's later jobs that fit the idle
// devices only as a group. Either result may be nil.
//
//   - earliest is the next in queue order whose requirements (memory, limit on devices and so on) differ from those of
//     the first job, and so may escape what blocks that job.
//   - shortest is the job with the least work, even if it has the first job's requirements. A job that could wait for
//     a larger device gets a group only if that beats waiting (placeOnSmallDevices), which also depends on its work.
//     Oversized jobs, which fit no single device of the cluster, have no such choice and are left out.
func (p *groups) chooseLaterJobs(f *flow, first *job, idle []*device) (earliest, shortest *job) {
	// Jobs with equal requirements have the same feasibility, so it is computed once for all of them.
	type feasibility struct{ onlyAsGroup, oversized bool }
	byRequirements := map[requirements]feasibility{}
	for _, j := range f.searchWindow(p.s.placementPass) {
		indivisible := j.SplitProfile.Blocks < 2 || j.DevicesMax == 1
		if j == first || indivisible {
			continue
		}
		key := requirementsOf(j)
		fit, known := byRequirements[key]
		if !known {
			fit.onlyAsGroup = p.fitsOnlyAsGroup(j, idle)
			fit.oversized = p.isOversized(j)
			byRequirements[key] = fit
		}
		// An oversized job has to be split. Any other job could wait for a larger device, and may have to stay whole.
		isCandidate := fit.onlyAsGroup && (fit.oversized || p.isSplittable(j))
		if !isCandidate {
			continue
		}
		if (earliest == nil || j.precedes(earliest)) && key != requirementsOf(first) {
			earliest = j
		}
		if !fit.oversized && (shortest == nil || j.shorterThan(shortest)) {
			shortest = j
		}
	}
	return earliest, shortest
}

// fitsOnlyAsGroup reports whether the job fits none of the devices alone, but fits a group of them of a permitted size.
func (p *groups) fitsOnlyAsGroup(j *job, devices []*device) bool {
	if slices.ContainsFunc(devices, func(d *device) bool { return d.fits(j) }) {
		return false
	}
	sizeMax := min(p.sizeLimit(&j.Job), j.tenant.remainingDevices())
	return p.firstGroupThatFits(&j.Job, devices, sizeMax) != nil
}
