package scheduler

import (
	"math/bits"
	"slices"
)

// filter decides which devices one job may use for one purpose, such as a grant or a steal. It selects the relevant
// entries of the table rules (feasible.go) once, so that many devices can be checked cheaply. It is valid until the job
// changes.
type filter struct {
	s      *Scheduler
	j      *job
	active uint64 // bit i is set if rules[i] is to be checked
}

// filter returns a filter with the rules that apply to the job, and that do not exempt the purpose.
func (s *Scheduler) filter(j *job, p purpose) filter {
	f := filter{s: s, j: j}
	for i := range rules {
		if r := &rules[i]; r.exemptPurposes&p == 0 && (r.appliesTo == nil || r.appliesTo(j)) {
			f.active |= 1 << i
		}
	}
	return f
}

// allows reports whether the job may use the device for the purpose.
func (s *Scheduler) allows(p purpose, j *job, d *device) bool { return s.filter(j, p).allows(d) }

// withoutRulesOf leaves out the rules that another filter has already checked.
func (f filter) withoutRulesOf(checked filter) filter {
	f.active &^= checked.active
	return f
}

// withoutRule leaves out the rule with that name, which must exist.
func (f filter) withoutRule(name string) filter {
	f.active &^= 1 << slices.IndexFunc(rules, func(r rule) bool { return r.name == name })
	return f
}

// candidateJob returns a job without a history, so that the rules for capacity can be applied before it is accepted.
func (s *Scheduler) candidateJob(j *Job) *job {
	t := s.fairness.tenants[j.Tenant]
	if t == nil {
		t = &tenant{name: j.Tenant, limits: s.fairness.limitsOf(j.Tenant)}
	}
	return &job{Job: *j, tenant: t}
}

// rejectingRule returns the first rule that keeps the job off the device, or nil.
func (f filter) rejectingRule(d *device) *rule {
	for left := f.active; left != 0; left &= left - 1 { // Visit the set bits, lowest first.
		if r := &rules[bits.TrailingZeros64(left)]; r.rejects(f.s, f.j, d) {
			return r
		}
	}
	return nil
}

func (f filter) allows(d *device) bool { return f.rejectingRule(d) == nil }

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
