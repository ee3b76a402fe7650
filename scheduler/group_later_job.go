package scheduler

import "slices"

// A flow is a tenant's queued jobs that are alike. Its first job may have to wait although several devices are idle,
// because each of them is too small. This file looks for a later job of the flow that those devices can prove as a group.

// placeLaterJob tries to place another job of a flow whose first job stays queued, and reports whether it placed a job.
// open lists the devices that can take work.
func (p *groups) placeLaterJob(f *flow, open []*device) bool {
	first := f.jobs.first()
	if f.jobs.len() < 2 || first.tenant.remainingDevices() < 2 {
		return false
	}
	// Leave out the workers that have announced that their process will be taken away.
	idle := slices.DeleteFunc(slices.Clone(open), func(d *device) bool { return !p.s.isIdle(d) || !d.worker.reclaimAt.IsZero() })
	// Each job of the flow needs less than 2^memoryBits bytes.
	fitsEveryJob := func(d *device) bool {
		return d.memoryBytes >= 1<<min(f.memoryBits, 63) && levelSupports(d.worker.level, f.level)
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

// chooseLaterJobs chooses among the flow's later jobs that fit the idle devices only as a group. It returns the earliest
// whose requirements differ from those of the first job, and the shortest that is not oversized. Either may be nil.
func (p *groups) chooseLaterJobs(f *flow, first *job, idle []*device) (earliest, shortest *job) {
	// Jobs with equal requirements have the same feasibility, so it is computed once for all of them.
	type feasibility struct{ onlyAsGroup, oversized bool }
	byRequirements := map[requirements]feasibility{}
	for _, j := range f.jobs.items {
		if j == first || j.SplitProfile.Blocks < 2 || j.DevicesMax == 1 {
			continue
		}
		key := p.s.requirementsOf(j)
		fit, known := byRequirements[key]
		if !known {
			fit.onlyAsGroup = p.fitsOnlyAsGroup(j, idle)
			fit.oversized = p.isOversized(j)
			byRequirements[key] = fit
		}
		if !fit.onlyAsGroup || !fit.oversized && !p.isSplittable(j) {
			continue
		}
		if (earliest == nil || j.precedes(earliest)) && key != p.s.requirementsOf(first) {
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
