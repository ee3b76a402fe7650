package scheduler

import "time"

// This file computes the metrics by which an external autoscaler sizes the fleet: how much work waits, how many workers
// are busy, and how many workers are needed. A job that is too large for one device needs a group of devices, with a
// coordinator and helpers, and so may need several workers at once.

// waitingWork predicts how long one average worker would need for the queued jobs. It leaves out the jobs that another
// worker would not take: those that are running, wait for their client's witness, are parked because no device can hold
// them, or whose tenant is at its limit on devices. Without any worker, the prediction uses the default rate.
func (s *Scheduler) waitingWork() time.Duration {
	working := map[*worker]bool{}
	for _, d := range s.devices {
		if d.isInService() {
			working[d.worker] = true
		}
	}
	var total time.Duration
	for _, j := range s.jobs { // a sum: any order
		waitsForDevice := j.state == JobQueued && !j.caller.absent && !j.parked
		if waitsForDevice && j.tenant.remainingDevices() > 0 {
			total = min(total+s.clusterTimeFor(j), durationMax)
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

// neededWorkers returns the number of busy workers plus the most workers that any one job lacks. That job is either
// waiting, or has a group that has lost members. A sum over all jobs would start a group for each of them, however
// short they are. The result is at least the number of workers that a recently refused job needed.
func (p *groups) neededWorkers(busy int) int {
	most, needs := 0, map[requirements]Need{} // needs is a cache for jobs with equal requirements
	for _, j := range p.s.jobs {              // a maximum: any order
		waitsForClient := j.state == JobQueued && j.caller.absent
		if !j.state.isUnproved() || waitsForClient {
			continue
		}
		key := p.s.requirementsOf(j)
		n, known := needs[key]
		if !known {
			n = p.need(&j.Job)
			needs[key] = n
		}
		if j.state == JobQueued && j.tenant.remainingDevices() >= n.Devices {
			most = max(most, n.Workers)
		}
		for _, l := range j.leases {
			// A running group lacks the workers that the job needs beyond its present members.
			if members := p.neededMembers(l); members != nil {
				most = max(most, n.Workers-len(workersOf(members)))
			}
		}
	}
	return max(busy+most, p.s.refusedGroups.largest(p.s.now))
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
