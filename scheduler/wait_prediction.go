package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// A tenant that submits jobs faster than the cluster proves them should be told to retry later. Admission control
// therefore refuses a job of a built-in circuit if it would wait longer than Config.WaitMax for a device. This file
// predicts that wait. It counts only the delay that the job's own tenant has caused, so that a busy tenant cannot get
// an idle tenant's jobs refused. There are three stages:
//
//  1. tenantBacklog sums the tenant's work that no device has yet. Suppose that the devices together need 10 s for it.
//  2. addOtherTenantsTurns adds the fair share that other tenants get meanwhile. Two tenants of the same weight as this
//     one, with 60 s and 3 s of queued work, get 10 s and 3 s. The total is 23 s.
//  3. timeUntilDeviceFree spreads that total over the devices, after the tenant's jobs that they already have.
//
// Work is measured in cells (entries of the trace tables). A tenant has one queue for each priority Class, and a queue
// groups similar jobs into flows. A lower Class is more urgent, so queues[:c+1] are those that a job of class c waits for.

// workKey groups work by priority class and by the index of its Job.RateKey.
type workKey struct {
	class Class
	rate  int
}

// predictWait returns the predicted wait of the requested job. Less urgent classes do not count.
//
// If a suitable device is free and the tenant may use it now, the job starts at once and nothing is summed. A helper
// that its group does not need counts as free. Each of the tenant's reservations (jobs that are admitted but not yet
// accepted) will take one free device first. This shortcut does not apply until a new leader begins to grant
// (holdOffUntil), because devices then stay idle however many jobs wait.
func (s *Scheduler) predictWait(a AdmissionRequest) time.Duration {
	j := s.candidateJob(a.job())
	t := j.tenant
	capable := s.filter(j, forCapacity)
	var suitable []*device
	freeCount := 0
	for _, d := range s.devices {
		if capable.allows(d) {
			suitable = append(suitable, d)
			free := d.isUnused() || s.groups.optionalHelper(d) != nil
			usable := free && s.isUsable(d)
			if usable && t.mayUse(d) && s.groups.heldFor(d) == nil {
				freeCount++
			}
		}
	}
	startsAtOnce := freeCount > t.reservationCount && !s.now.Before(s.holdOffUntil)
	if startsAtOnce || len(suitable) == 0 {
		return 0
	}
	smallest := slices.MinFunc(suitable, func(d, e *device) int { return cmp.Compare(d.memoryBytes, e.memoryBytes) })
	own := s.tenantBacklog(t, a.Class, smallest)
	work := s.addOtherTenantsTurns(t, a.Class, own)
	// A tenant that may use only 2 of 8 devices needs at least 4 times as long for its backlog.
	if limit := t.limits.Devices; limit > 0 && limit < len(suitable) {
		work = max(work, clampDuration(float64(own)*float64(len(suitable))/float64(limit)))
	}
	return s.timeUntilDeviceFree(suitable, t, a.Class, work)
}

// isUnused reports whether the device has no live lease, and is not reserved for a job.
func (d *device) isUnused() bool {
	return d.reservedFor == nil && !slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.isCancelled() })
}

// tenantBacklog returns how long the devices together need for the tenant's work, of class c or more urgent, that no
// device has yet. That work consists of queued jobs, reservations and announced work: the jobs that an aggregation (a
// tree of recursive proofs) will submit later. Queued jobs that do not fit the smallest suitable device are omitted,
// because they do not delay the new job on that device.
func (s *Scheduler) tenantBacklog(t *tenant, c Class, smallest *device) (total time.Duration) {
	add := func(d time.Duration) { total = min(total+d, durationMax) } // Map order does not affect a sum.
	for _, q := range t.queues[:c+1] {
		if q == nil {
			continue
		}
		for _, f := range q.flows {
			if j := f.jobs.first(); s.allows(forCapacity, j, smallest) {
				add(clampDuration(float64(f.cells) / s.totalRateFor(j) * 1e9))
			}
		}
	}
	for k, cells := range t.reservedCells {
		if k.class <= c {
			add(s.clusterTime(cells, k.rate))
		}
	}
	for _, e := range s.announcedWork {
		// A parked job is one that no device can take (stranded.go). It blocks the rest of its aggregation, so the
		// tenant's announced work does not count while it has one.
		if e.Tenant == t.name && e.Class <= c && t.parkedAggregationJobs == 0 {
			add(s.clusterTime(e.Cells, s.rates.index(e.RateKey)))
		}
	}
	return total
}

// totalRateFor returns the cells per second of all devices that accept work and can prove the job.
func (s *Scheduler) totalRateFor(j *job) (sum float64) {
	capable := s.filter(j, forCapacity)
	for _, d := range s.devices {
		if capable.allows(d) {
			sum += 1e9 / d.cellTime(j.rateIndex) // cellTime is in nanoseconds per cell.
		}
	}
	return sum
}

// addOtherTenantsTurns returns own, the time for a tenant's queued work, plus the time that the other tenants get
// meanwhile. Each other tenant gets time in proportion to its weight, but no more than it has queued.
func (s *Scheduler) addOtherTenantsTurns(t *tenant, c Class, own time.Duration) time.Duration {
	if own == 0 {
		return 0
	}
	total := own
	for _, otherTenant := range s.fairness.tenants { // The order does not affect a sum.
		var queued time.Duration
		for _, q := range otherTenant.queues[:c+1] {
			if q == nil || otherTenant == t {
				continue
			}
			for _, f := range q.flows {
				queued = min(queued+s.clusterTime(f.cells, f.rate), durationMax)
			}
		}
		total = min(total+min(queued, clampDuration(float64(own)*float64(otherTenant.limits.Weight)/float64(t.limits.Weight))), durationMax)
	}
	return total
}

// timeUntilDeviceFree returns the time until the devices have done the given work, so that one of them is free. work is
// the time that all the devices would need together. Each device starts on it after the tenant's jobs, of class c or
// more urgent, that it already has.
//
// For example, three devices are busy for 0, 4 and 20 s, and work is 2 s, or 6 device-seconds. The first device does
// 5 s of it and the second 1 s, so the result is 5 s. The third device is free too late to contribute.
func (s *Scheduler) timeUntilDeviceFree(devices []*device, t *tenant, c Class, work time.Duration) time.Duration {
	busy := make([]time.Duration, len(devices))
	for i, d := range devices {
		for _, l := range d.queue {
			goesFirst := l.job.tenant == t && l.job.Class <= c
			switch {
			case !goesFirst || l.isCancelled() || l.isHelper():
			case l.hasBegun():
				busy[i] += l.remainingSinceStart(s.now)
			default:
				busy[i] += l.predictRunTime()
			}
		}
	}
	slices.Sort(busy)
	// If the n earliest devices share the work, they finish at sum/n. Add the next device while it is free before then.
	sum, n := float64(work)*float64(len(busy)), 0
	for n == 0 || n < len(busy) && float64(busy[n]) < sum/float64(n) {
		sum += float64(busy[n])
		n++
	}
	return clampDuration(sum / float64(n))
}
