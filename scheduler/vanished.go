package scheduler

import (
	"fmt"
	"slices"
)

// A worker that stops answering has either died or lost its connection, and the leader cannot tell which. If it has
// died, its job may be the cause. If it is only cut off, it is still proving, and its progress is worth keeping.

const (
	// isolateAfter is the number of workers that must vanish during a job before the job runs alone.
	isolateAfter = 2
	// reconnectShare is the share of its predicted time for which a long job waits for its earlier worker.
	reconnectShare = 0.1
)

// vanished ends a lease whose worker has disappeared, and counts that against the job. An announced shutdown does not count.
// During a pause, it counts against the guest and not against the paused part.
func (s *Scheduler) vanished(l *lease, reason string) {
	j, d, w := l.job, l.device, l.device.worker
	ran := l.running || l.begun && l.start.Before(s.now) // The next part seems to begin when the running part expires.
	if guest := d.guest(); guest != nil {                // The two leases end separately, and the pause ends with the first.
		d.head().wasHost, guest.wasGuest = true, true
	}
	counts := (ran || l.wasGuest) && !l.wasHost && !l.over && !l.revoking && !l.helps && !l.finished && !w.leaving() && !j.sampling()
	s.lose(l, reason)
	if !counts {
		return
	}
	j.lostWorkers = append(j.lostWorkers, workerProcess{w.id, w.process})
	switch lost := len(j.lostWorkers); {
	case lost >= max(s.config.AttemptsMax, isolateAfter+1) && len(j.leases) == 0:
		s.fail(j, CodeAttempts, fmt.Sprintf("a worker has vanished %d times while it ran the job, most recently %s; the job may exceed the memory of a worker's machine or container", lost, w.id))
	case lost >= isolateAfter:
		j.avoid(d)
		s.setAlone(j)
	}
}

// workerProcess identifies a worker from its start to its exit.
type workerProcess struct {
	worker WorkerID
	number uint64
}

// reappeared takes back the counts of a process that reconnects, because that process was only cut off.
func (s *Scheduler) reappeared(p workerProcess) {
	if s.counters.Expiries == 0 { // Nothing is counted yet. This saves a new leader a walk for each worker.
		return
	}
	for _, j := range s.jobs { // any order
		j.lostWorkers = slices.DeleteFunc(j.lostWorkers, func(lost workerProcess) bool { return lost == p })
	}
}

// meetsSuspect tells whether the job is suspected of killing workers, and the worker holds another such job. The two
// stay apart, so that an innocent job does not fail together with the cause.
func (j *job) meetsSuspect(w *worker) bool {
	return len(j.lostWorkers) >= isolateAfter && slices.ContainsFunc(w.devices, func(d *device) bool {
		return slices.ContainsFunc(d.queue, func(l *lease) bool { return l.job != j && len(l.job.lostWorkers) >= isolateAfter })
	})
}

// long tells whether repeating the job on the device would cost more than a lease period.
func (s *Scheduler) long(j *job, d *device) bool { return d.run(j) > s.config.Lease }

// noteReachable is called before a worker joins. If the leader hears no other worker, it may have been cut off itself,
// so the others get their time to reconnect from now on. The time for adoption likewise begins with the first worker.
func (s *Scheduler) noteReachable() {
	if !slices.ContainsFunc(s.devices, func(d *device) bool { return s.now.Sub(d.worker.seen) <= s.config.SilentAfter }) {
		if s.reachable.IsZero() {
			s.adoptUntil = s.now.Add(max(s.config.HoldOff, s.config.JoinGrace, s.config.Lease))
		}
		s.reachable = s.now
	}
}

// awaitsWorker tells whether a job must not start on the device yet, because a worker that is proving it may reconnect.
func (s *Scheduler) awaitsWorker(j *job, d *device) bool {
	if j.orphaned.IsZero() || !s.long(j, d) {
		return false
	}
	since := j.orphaned
	if s.reachable.After(since) {
		since = s.reachable
	}
	until := since.Add(min(s.config.JoinGrace, scale(float64(d.run(j))*reconnectShare)))
	if !s.now.Before(until) {
		return false
	}
	if !s.orphanDue.After(s.now) || until.Before(s.orphanDue) {
		s.orphanDue = until
	}
	j.decision = "waiting briefly for a worker that may still be proving the job"
	return true
}

// hasHeadStart tells whether a long part that a worker brings back may continue as a hedge of the attempt that has
// replaced it. That attempt is not cancelled, because only the worker's word says how far the part has come. An
// attached part must have its witness, and ends an attempt that has none yet, so that the caller need not feed again.
func (s *Scheduler) hasHeadStart(j *job, d *device, r Resident) bool {
	return (r.Started || r.Finished) && !r.Conducts && s.long(j, d) &&
		len(j.leases) == 1 && j.wanted == 1 && (!j.attached() || r.Fed || r.Finished) && !j.with(d.worker)
}
