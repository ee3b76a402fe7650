package scheduler

import "time"

// An external autoscaler sizes the fleet from three metrics, which this file computes for the scheduler's View:
//
//	waitingWork    how much queued work a further worker could take
//	busyWorkers    how many workers must be kept
//	neededWorkers  how many workers are needed so that even the most demanding job can run
//
// The amount of work alone would not suffice. A job that is too large for one device needs a group of devices (a
// coordinator and its helpers), and so may need several workers at once, however short it is.

// waitingWork predicts how long one average worker would need for the queued jobs. If four workers together would need
// 30 s, the result is 120 s. Without any worker, the prediction uses the default rate.
//
// A queued job is left out if a further worker would not take it: it waits for its client's witness, it is parked
// because no device can hold it, or its tenant is at its limit on devices.
func (s *Scheduler) waitingWork() time.Duration {
	working := map[*worker]bool{}
	for _, d := range s.devices {
		if d.isInService() {
			working[d.worker] = true
		}
	}
	var total time.Duration
	for j, totals := range s.cohorts.representatives() { // a sum: any order
		waitsForDevice := j.state == JobQueued && !j.caller.absent && !j.parked
		if waitsForDevice && j.tenant.remainingDevices() > 0 {
			total = min(total+s.clusterTime(totals.cells, j.rateIndex), durationMax)
		}
	}
	if total == 0 {
		return 0
	}
	// total is the time that all workers together would need, so one average worker needs that many times as long.
	return clampDuration(float64(total) * float64(max(len(working), 1)))
}

// busyWorkers counts the workers that an autoscaler must keep. A draining worker does not count, because it is already
// being removed. A helper counts only if its group needs its memory, because most helpers got their work only because
// they were idle.
func (s *Scheduler) busyWorkers() int {
	busy := map[*worker]bool{}
	keep := func(d *device) {
		if !d.worker.draining {
			busy[d.worker] = true
		}
	}
	for _, d := range s.devices {
		for _, l := range d.queue {
			if l.isCancelled() || l.isHelper() {
				continue
			}
			keep(d)
			for _, member := range s.groups.neededMembers(l) {
				keep(member)
			}
		}
	}
	return len(busy)
}

// neededMembers returns the devices of a coordinator's group that the proof needs for their memory. It returns nil if l
// is not a coordinator's lease, or if its device can hold the whole job.
func (p *groups) neededMembers(l *lease) []*device {
	j := l.job
	if !l.isCoordinator() || l.device.fits(j) {
		return nil
	}
	members := []*device{l.device}
	for _, h := range j.groupState.helpers {
		if !h.isCancelled() {
			members = append(members, h.device)
		}
	}
	if needed := p.firstGroupThatFits(&j.Job, members, ParticipantsMax); needed != nil {
		return needed
	}
	return members
}

// neededWorkers returns the number of busy workers plus the largest shortfall of any one job. A queued job is short of
// all the workers that it needs. A running group that has lost members is short of the workers that would replace them.
// A queued job is left out if it waits for its client's witness, or if its tenant's limit leaves it too few devices.
//
// For example, with 3 busy workers and queued jobs that need 1, 4 and 4 workers, the result is 3 + 4 = 7. The sum of the
// shortfalls would instead start a group for each job, however short the jobs are.
//
// A job that was refused for lack of workers is in no queue, so the result is also at least what such a job has recently
// needed (see refusedGroups).
func (p *groups) neededWorkers(busy int) int {
	shortfall := 0
	needs := needCache{}
	for j := range p.s.cohorts.representatives() { // a maximum: any order
		waitsForClient := j.state == JobQueued && j.caller.absent
		if !j.state.isUnproved() || waitsForClient {
			continue
		}
		n := p.cachedNeed(needs, j)
		if j.state == JobQueued && j.tenant.remainingDevices() >= n.Devices {
			shortfall = max(shortfall, n.Workers)
		}
		for _, l := range j.leases {
			// A running group lacks the workers that the job needs beyond its present members.
			if members := p.neededMembers(l); members != nil {
				shortfall = max(shortfall, n.Workers-len(workersOf(members)))
			}
		}
	}
	return max(busy+shortfall, p.s.refusedGroups.largest(p.s.now))
}

// refusalRetention is how long a refused job counts as demand. An autoscaler needs a few minutes to start a group.
const refusalRetention = 5 * time.Minute

// refusedGroups remembers the jobs that were refused for lack of workers. Element n is the time until which a refused
// job that needs n workers counts as demand.
type refusedGroups [ParticipantsMax + 1]time.Time

func (r *refusedGroups) add(n Need, now time.Time) { r[n.Workers] = now.Add(refusalRetention) }

// largest returns the most workers that a recently refused job needed, or 0.
func (r *refusedGroups) largest(now time.Time) int {
	workers := len(r) - 1
	for workers > 0 && !now.Before(r[workers]) {
		workers--
	}
	return workers
}
