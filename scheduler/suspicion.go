package scheduler

import (
	"fmt"
	"slices"
)

// suspect holds a crash or an overrun of time against every job that was running on the
// device, since it cannot be known which one did it. A suspected job runs next with nothing
// beside it. Enough workers on which it happened quarantine its spec for its tenant, never the
// witness; one worker, however many devices it has, may be broken itself, or lie.
func (s *Scheduler) suspect(j *job, d *device, o Outcome, said string) {
	reason := fmt.Sprintf("%s on %s", o, d.id)
	if said != "" {
		reason += ": " + clip(said)
	}
	for _, l := range slices.Clone(d.queue) {
		if l.running && !l.over && !l.split() && l.paused == 0 { // A guest has a process of its own.
			s.setAlone(l.job)
			l.job.blame(d.worker.id)
			s.note(Decision{Kind: "suspect", Job: l.job.ID, Device: d.id, Fence: l.fence, Reason: "ran at the same time as another job, whose outcome was: " + o.String()})
		}
	}
	j.blame(d.worker.id)
	s.counters.Suspicions++
	s.note(Decision{Kind: "suspect", Job: j.ID, Device: d.id, Reason: reason})
	s.setback(j, d)
	limit := s.config.SuspicionsMax
	if !s.now.Before(s.joinUntil) { // until then most workers have yet to say that they are there
		limit = min(limit, s.standingCount())
	}
	limit = max(limit, 2)
	switch {
	case len(j.suspect) >= limit:
		s.quarantineSpec(j, fmt.Sprintf("%s; the job has failed on %s, and the limit is %d", reason, plural(len(j.suspect), "worker"), limit))
	case j.attempts >= s.config.AttemptsMax && len(j.suspect) == 1:
		s.fail(j, CodeAttempts, fmt.Sprintf("%s, attempt %d of %d; no other worker has tried the job, so the worker may be at fault", reason, j.attempts, s.config.AttemptsMax))
	case j.attempts >= s.config.AttemptsMax:
		s.quarantineSpec(j, fmt.Sprintf("%s, attempt %d of %d, on %s", reason, j.attempts, s.config.AttemptsMax, plural(len(j.suspect), "worker")))
	default:
		s.again(j, reason+"; the next attempt runs alone")
	}
}

// blame holds a failure against the job, once for each worker.
func (j *job) blame(w WorkerID) {
	if !slices.Contains(j.suspect, w) && len(j.suspect) < suspectMax {
		j.suspect = append(j.suspect, w)
	}
}

// setback has the job run elsewhere, and alone, and the device rest if that happens to it
// again and again.
func (s *Scheduler) setback(j *job, d *device) {
	repeated := slices.Contains(j.avoided, d.id)
	j.attempts++
	j.avoid(d)
	s.setAlone(j)
	switch {
	case d.failures == 0:
		d.failures++
	case repeated:
		// That says nothing new of the device, or a few bad jobs would keep the only one at rest.
		s.pause(d, j.attempts)
	default:
		s.rest(d) // not the first in a row: it may be the device
	}
}

// short takes a device that ran out of memory within what was admitted. That is the fault of
// the prediction or of what else the machine does, never the job's: it runs next with nothing
// beside it, on a device with more memory if there is one, else on another worker, and nothing
// is quarantined.
func (s *Scheduler) short(j *job, d *device, said string) {
	reason := fmt.Sprintf("%s on %s, although the job was predicted to need %d MiB", OutOfMemory, d.id, j.MemoryBytes>>20)
	if said != "" {
		reason += ": " + clip(said)
	}
	s.counters.Shortages++
	s.note(Decision{Kind: "short", Job: j.ID, Device: d.id, Reason: reason})
	j.outgrown = max(j.outgrown, d.memory)
	s.setback(j, d)
	if j.attempts >= s.config.AttemptsMax {
		s.fail(j, CodeAttempts, fmt.Sprintf("%s, attempt %d of %d: the job needs a device with more memory", reason, j.attempts, s.config.AttemptsMax))
		return
	}
	s.again(j, reason+"; the next attempt runs alone")
}

// setAlone moves a queued job to the flow of those that run alone.
func (s *Scheduler) setAlone(j *job) {
	if j.alone {
		return
	}
	queued, reason := j.queued, j.decision
	s.dequeue(j)
	j.alone = true
	if queued {
		s.enqueue(j, reason)
	}
}

// standingCount counts the workers with a device that takes work.
func (s *Scheduler) standingCount() int {
	n := 0
	for _, w := range s.workers { // a sum: any order
		if slices.ContainsFunc(w.devices, (*device).standing) {
			n++
		}
	}
	return n
}

// quarantineSpec proposes the quarantine and ends the job.
func (s *Scheduler) quarantineSpec(j *job, reason string) {
	s.end(j, reason)
	s.counters.SpecsQuarantined++
	s.note(Decision{Kind: "quarantine-spec", Job: j.ID, Reason: reason})
	s.do(QuarantineSpec{Job: j.ID, Tenant: j.Tenant, Spec: j.Spec, Reason: reason})
}
