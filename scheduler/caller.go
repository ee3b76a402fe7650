package scheduler

import (
	"cmp"
	"fmt"
	"time"
)

// Only the caller of an attached job has the witness. The job therefore waits outside the queue while its
// caller is absent, and fails if the caller stays absent. A new term knows no caller, and waits anew.

const waitingForCaller = "waiting for the caller, which has the traces"

// caller is what the scheduler knows of the caller of an attached job.
type caller struct {
	absent bool
	seen   time.Time // or when this term learned of the job
	due    time.Time // of the next check
	heapAt int
}

func (c Config) callerWait() time.Duration { return cmp.Or(c.CallerWait, time.Minute) }

// CallerInterval is how often the caller of an attached job should show that it is present. It can miss
// two turns before the job gets no new lease.
func (c Config) CallerInterval() time.Duration { return c.callerWait() / 12 }

func (j *job) attached() bool { return j.AttachedBytes > 0 }

func (j *job) checkedBefore(k *job) bool {
	if !j.caller.due.Equal(k.caller.due) {
		return j.caller.due.Before(k.caller.due)
	}
	return j.before(k)
}

// awaitCaller begins to wait for the caller of a job that is new in this term.
func (s *Scheduler) awaitCaller(j *job) {
	j.caller.absent, j.caller.seen, j.caller.due = true, s.now, s.now.Add(s.config.callerWait())
	s.callers.push(j)
}

func (s *Scheduler) checkCallerAt(j *job, due time.Time) {
	j.caller.due = due
	s.callers.moved(j)
}

func (s *Scheduler) callerSeen(id JobID) {
	j := s.jobs[id]
	if j == nil || j.caller.heapAt < 0 {
		return
	}
	j.caller.absent, j.caller.seen = false, s.now
	s.checkCallerAt(j, s.now.Add(s.config.callerWait()/4))
	if !j.queued && !j.parked && j.need() > 0 {
		s.enqueue(j, "queued as "+kind(j.RateKey, j.Class))
	}
}

// checkCallers takes the jobs of absent callers out of the queue, and fails those that have waited too long.
func (s *Scheduler) checkCallers() {
	wait := s.config.callerWait()
	for s.callers.len() > 0 && !s.callers.first().caller.due.After(s.now) {
		switch j := s.callers.first(); {
		case !j.caller.absent:
			j.caller.absent = true
			s.checkCallerAt(j, j.caller.seen.Add(wait))
			if j.queued {
				s.dequeue(j)
				j.decision = waitingForCaller
			}
			if len(j.helpers) > 0 && len(j.leases) > 0 && j.leases[0].unfed() { // A whole group would wait for the traces.
				l, reason := j.leases[0], "the caller left before it had sent the traces"
				j.splits = 0 // The helpers have no results, so they do not take over.
				s.cancel(l, reason)
				s.stalled(l, reason)
			}
		case j.needsCaller():
			s.counters.AbsentCallers++
			s.fail(j, CodeCallerAbsent, fmt.Sprintf("the caller has been absent for %s, and no worker has the traces", wait))
		default: // it needs its caller again if its worker or its proof is lost
			s.checkCallerAt(j, s.now.Add(s.config.CallerInterval()))
		}
	}
}

// needsCaller tells whether an attached job has neither a proof nor a worker with its witness.
func (j *job) needsCaller() bool {
	return j.state.unproved() && (len(j.leases) == 0 || j.leases[0].unfed())
}

// waitsForCaller tells whether the job is held up by its caller, and not by the cluster.
func (j *job) waitsForCaller() bool {
	return j.attached() && j.needsCaller() && !j.queued && (!j.parked || j.caller.absent)
}
