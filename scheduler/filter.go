package scheduler

import (
	"math/bits"
	"slices"
)

// filter answers the question "may this job use that device?" for one job and many devices.
//
// The conditions are in the table rules (feasible.go), such as "the device has enough memory" and "the device answers".
// Which of them matter depends on the job, and on the purpose of the question: a silent device must not get the job
// now (forGrant), but still counts when the job is admitted (forCapacity). A filter selects the rules once, so that a
// loop over the devices evaluates only those:
//
//	f := s.filter(j, forGrant)
//	for _, d := range s.devices {
//		if f.allows(d) { ... }
//	}
//
// The selection depends on the job's state, so a filter must not be used after the job has changed.
type filter struct {
	s      *Scheduler
	j      *job
	active uint64 // the selected rules, one bit each: 0b101 stands for rules[0] and rules[2]
}

// filter returns a filter with the rules that apply to both the job and the purpose.
func (s *Scheduler) filter(j *job, p purpose) filter {
	f := filter{s: s, j: j}
	for i := range rules {
		if r := &rules[i]; r.exemptPurposes&p == 0 && (r.appliesTo == nil || r.appliesTo(j)) {
			f.active |= 1 << i
		}
	}
	return f
}

// allows reports whether the device passes all selected rules.
func (f filter) allows(d *device) bool { return f.rejectingRule(d) == nil }

// rejectingRule returns the first rule that keeps the job off the device, or nil.
func (f filter) rejectingRule(d *device) *rule {
	for left := f.active; left != 0; left &= left - 1 { // Visit the set bits, lowest first.
		if r := &rules[bits.TrailingZeros64(left)]; r.rejects(f.s, f.j, d) {
			return r
		}
	}
	return nil
}

// allows is a shorthand for testing a single device.
func (s *Scheduler) allows(p purpose, j *job, d *device) bool { return s.filter(j, p).allows(d) }

// withoutRulesOf leaves out the rules of another filter. It saves work for a caller that tests only devices which the
// other filter has allowed.
func (f filter) withoutRulesOf(checked filter) filter {
	f.active &^= checked.active
	return f
}

// withoutRule leaves out the rule with that name, which must exist.
func (f filter) withoutRule(name string) filter {
	f.active &^= 1 << slices.IndexFunc(rules, func(r rule) bool { return r.name == name })
	return f
}

// allowedDevices returns the allowed devices of a list, in a new slice.
func (f filter) allowedDevices(devices []*device) []*device {
	allowed := make([]*device, 0, len(devices))
	for _, d := range devices {
		if f.allows(d) {
			allowed = append(allowed, d)
		}
	}
	return allowed
}

// whyRejected returns the reason of the first rule that keeps the job off the device, or "" if the device is allowed.
func (f filter) whyRejected(d *device) string {
	if r := f.rejectingRule(d); r != nil {
		return r.reason(f.s, f.j, d)
	}
	return ""
}

// candidateJob wraps a job's description in a temporary record without leases or failures. The rules need such a
// record, and the scheduler has none for a job that it has not accepted yet.
func (s *Scheduler) candidateJob(j *Job) *job {
	t := s.fairness.tenants[j.Tenant]
	if t == nil {
		t = &tenant{name: j.Tenant, limits: s.fairness.limitsOf(j.Tenant)}
	}
	return &job{Job: *j, tenant: t, jobActivity: s.cohorts.blank}
}
