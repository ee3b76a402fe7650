package scheduler

import (
	"cmp"
	"fmt"
	"time"
)

// timeLimit is how long an attempt at the job may run on the device. All tenants' circuits share a rate, so other
// circuits can make it too high for this one. Such a job therefore has at least the time for its work at the default
// rate of one thread, and the longest time if it has run out of time before.
func (s *Scheduler) timeLimit(j *job, d *device) time.Duration {
	predicted, most := float64(d.run(j)), s.config.TimeLimitMax
	if j.registered() {
		if most = s.config.circuitTimeLimit(); j.timedOut {
			return most
		}
		predicted = max(predicted, float64(j.Cells)/s.config.RateDefault*1e9)
	}
	return min(max(scale(predicted*s.config.TimeLimitFactor), s.config.TimeLimitMin), most)
}

func (c Config) circuitTimeLimit() time.Duration { return cmp.Or(c.CircuitTimeLimit, c.TimeLimitMax) }

// tooSlow tells whether the job is predicted to need more than the longest time limit on the device.
func (s *Scheduler) tooSlow(d *device, j *job) bool {
	run := d.run(j)
	return run > min(s.config.TimeLimitMax, s.config.circuitTimeLimit()) && run > s.timeLimit(j, d)
}

// overran ends a part that its worker should have ended: it runs longer than its limit.
func (s *Scheduler) overran(l *lease) {
	s.cancel(l, "the job exceeded its time limit")
	if l.split() {
		l.job.splits, l.job.timedOut = splitsMax, true
		if l.conducts {
			s.groupFailed(l.job, "the coordinator exceeded its time limit")
		}
		return
	}
	s.outOfTime(l, "the worker did not stop the job")
}

// outOfTime handles an attempt that has ended at its time limit. A job of a built-in family is then suspected of hanging.
// A tenant's circuit is more likely too much work for the device, and each attempt is expensive. It gets one more attempt
// if more time or another worker could help, and then fails. It is not quarantined, so that it can be submitted again
// with a higher limit.
func (s *Scheduler) outOfTime(l *lease, said string) {
	j, d := l.job, l.device
	if !j.registered() {
		s.suspect(j, d, TimeLimit, said)
		return
	}
	reason := fmt.Sprintf("%s on %s", TimeLimit, d.id)
	if said != "" {
		reason += ": " + clip(said)
	}
	s.note(Decision{Kind: "lost", Job: j.ID, Device: d.id, Fence: l.fence, Reason: reason})
	s.setback(j, d)
	sole := !s.another(j) && !s.now.Before(s.joinUntil) // after an election, other workers may have yet to join
	hopeless := l.timeLimit == s.config.circuitTimeLimit() && len(j.leases) == 0 && (j.timedOut || sole)
	j.timedOut = true
	if hopeless || j.attempts >= s.config.AttemptsMax {
		s.fail(j, CodeTimeLimit, reason)
		return
	}
	s.again(j, reason+"; the next attempt runs alone, with the longest time limit")
}
