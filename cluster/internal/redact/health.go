package redact

import (
	"cmp"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// The causes of package health whose findings quote an error or describe a job, which can concern any tenant.
const (
	causeRefusals = "refusals"
	causeStopping = "stopping"
	causeNodeDown = "node-down"
	causeStranded = "jobs-stranded"
)

// operatorsOnly replaces such an error.
const operatorsOnly = "only operators see the details"

// Finding returns the reason of a health finding as the reader gets it.
func (r Reader) Finding(cause, subject, reason string) string {
	stopped := cause == causeStopping || cause == causeNodeDown && strings.Contains(reason, "on a fault")
	switch {
	case r.All:
		return reason
	case cause == causeRefusals:
		return "submissions were recently refused with " + subject + ": " + operatorsOnly
	case cause == causeStranded:
		count, _, _ := strings.Cut(reason, ": ")
		return count + ": " + operatorsOnly
	case stopped:
		return cmp.Or(subject, "the node") + " has stopped on a fault: " + operatorsOnly
	}
	return r.Text(reason)
}

// findings filters findings, and the list of reasons that repeats them.
func (r Reader) findings(findings []*rppv1.HealthFinding, reasons []string) {
	for _, f := range findings {
		filtered := r.Finding(f.Cause, f.Subject, f.Reason)
		for i, reason := range reasons {
			if reason == f.Reason {
				reasons[i] = filtered
			}
		}
		f.Reason = filtered
	}
}

func (r Reader) status(s *rppv1.StatusResponse) {
	r.findings(s.Findings, s.Reasons)
	if s.Queue.GetStrandedReason() != "" {
		s.Queue.StrandedReason = operatorsOnly
	}
	for _, refusal := range s.Admission.GetRecent() {
		refusal.Reason = operatorsOnly
	}
}

func (r Reader) member(m *rppv1.Member) {
	r.findings(m.Findings, m.Reasons)
	if m.Fault != "" {
		m.Fault = operatorsOnly
	}
}
