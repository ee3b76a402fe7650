package scheduler

import (
	"cmp"
	"slices"
	"time"
)

// The wait that admission predicts is the time until a suitable device is free for a new job, as far as the job's own
// tenant has caused it. Other tenants count only by the turns that they get while the tenant's own queue is served, so
// a tenant without a backlog is never refused.

type workKey struct {
	class Class
	rate  int
}

// predictWait is zero if a suitable device is idle or has a helper that makes way, except before grants begin, when all devices
// are idle whatever waits for them. Less urgent classes do not count.
func (s *Scheduler) predictWait(a AdmissionRequest) time.Duration {
	j := s.candidateJob(a.job())
	t := j.tenant
	capable := s.filter(j, forCapacity)
	var suitable []*device
	idle := 0
	for _, d := range s.devices {
		if capable.allows(d) {
			suitable = append(suitable, d)
			free := d.isUnused() || s.groups.optionalHelper(d) != nil
			if free && s.isUsable(d) && t.mayUse(d) && s.groups.heldFor(d) == nil {
				idle++
			}
		}
	}
	if idle > t.reservationCount && !s.now.Before(s.holdOffUntil) || len(suitable) == 0 {
		return 0
	}
	own := s.tenantBacklog(t, a.Class, slices.MinFunc(suitable, func(d, e *device) int { return cmp.Compare(d.memoryBytes, e.memoryBytes) }))
	work := s.addOtherTenantsTurns(t, a.Class, own)
	if limit := t.limits.Devices; limit > 0 && limit < len(suitable) {
		work = max(work, clampDuration(float64(own)*float64(len(suitable))/float64(limit)))
	}
	return s.timeUntilDeviceFree(suitable, t, a.Class, work)
}

// isUnused tells whether the device has no live lease, and is not kept for a job.
func (d *device) isUnused() bool {
	return d.reservedFor == nil && !slices.ContainsFunc(d.queue, func(l *lease) bool { return !l.isCancelled() })
}

// tenantBacklog is how long the devices need for the tenant's work that no device has yet. Jobs that do not fit the
// smallest suitable device are not in the new job's way there.
func (s *Scheduler) tenantBacklog(t *tenant, c Class, smallest *device) (total time.Duration) {
	add := func(d time.Duration) { total = min(total+d, durationMax) } // a sum: any order
	for _, l := range t.queues[:c+1] {
		if l == nil {
			continue
		}
		for _, f := range l.flows {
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
		if e.Tenant == t.name && e.Class <= c && t.parkedAggregationJobs == 0 { // The later nodes cannot run while a node is parked.
			add(s.clusterTime(e.Cells, s.rates.index(e.RateKey)))
		}
	}
	return total
}

// totalRateFor is cells a second of the devices that take work and hold the job.
func (s *Scheduler) totalRateFor(j *job) (sum float64) {
	capable := s.filter(j, forCapacity)
	for _, d := range s.devices {
		if capable.allows(d) {
			sum += 1e9 / d.cellTime(j.rateIndex)
		}
	}
	return sum
}

// addOtherTenantsTurns adds to a tenant's own queued work the turns that the other tenants get meanwhile.
func (s *Scheduler) addOtherTenantsTurns(t *tenant, c Class, own time.Duration) time.Duration {
	if own == 0 {
		return 0
	}
	total := own
	for _, u := range s.fairness.tenants { // a sum: any order
		var queued time.Duration
		for _, l := range u.queues[:c+1] {
			if l == nil || u == t {
				continue
			}
			for _, f := range l.flows {
				queued = min(queued+s.clusterTime(f.cells, f.rate), durationMax)
			}
		}
		total = min(total+min(queued, clampDuration(float64(own)*float64(u.limits.Weight)/float64(t.limits.Weight))), durationMax)
	}
	return total
}

// timeUntilDeviceFree is when the devices have done some work, and one of them is free. The work is the time that they need together,
// and each joins in when it has finished the tenant's own parts.
func (s *Scheduler) timeUntilDeviceFree(devices []*device, t *tenant, c Class, work time.Duration) time.Duration {
	busy := make([]time.Duration, len(devices))
	for i, d := range devices {
		for _, l := range d.queue {
			switch {
			case l.isCancelled() || l.job.tenant != t || l.job.Class > c || l.isHelper():
			case l.hasBegun():
				busy[i] += l.remainingSinceStart(s.now)
			default:
				busy[i] += l.predictRunTime()
			}
		}
	}
	slices.Sort(busy)
	sum, n := float64(work)*float64(len(busy)), 0
	for n == 0 || n < len(busy) && float64(busy[n]) < sum/float64(n) {
		sum, n = sum+float64(busy[n]), n+1
	}
	return clampDuration(sum / float64(n))
}
