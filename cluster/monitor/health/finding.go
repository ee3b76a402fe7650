package health

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/redact"
)

// Finding is one problem. A finding of level Healthy is a note that needs no action now.
type Finding struct {
	Level Level `json:"level"`
	Cause Cause `json:"cause"`
	// Subject is the node, device, family or error code that the finding is about, if there is one.
	Subject string `json:"subject"`
	Reason  string `json:"reason"`
	// Remedy and Since may be left empty. The assessment then fills in the remedy of the cause
	// and the time when it first saw the problem.
	Remedy string `json:"remedy"`
	Since  int64  `json:"since_ms"`
}

// Health is a level and the findings that it follows from. It answers /health.
type Health struct {
	Level    Level     `json:"level"`
	Reasons  []string  `json:"reasons"`
	Findings []Finding `json:"findings,omitempty"`
	// Cluster is set in a voter's answer while the cluster is not healthy. It does not change the
	// voter's own level, because probes must keep a voter in service when workers are missing.
	Cluster *Health `json:"cluster,omitempty"`
}

// filtered returns a copy with the texts that a reader may see.
func (h Health) filtered(r redact.Reader) Health {
	h.Reasons, h.Findings = slices.Clone(h.Reasons), slices.Clone(h.Findings)
	for i, f := range h.Findings {
		h.Findings[i].Reason = r.Finding(string(f.Cause), f.Subject, f.Reason)
		if at := slices.Index(h.Reasons, f.Reason); at >= 0 {
			h.Reasons[at] = h.Findings[i].Reason
		}
	}
	if h.Cluster != nil {
		h.Cluster = new(h.Cluster.filtered(r))
	}
	return h
}

// summarise returns the worst level of the findings, and the reasons of those that are at least
// of the given level.
func summarise(findings []Finding, reasonsFrom Level) Health {
	h := Health{Reasons: []string{}, Findings: findings}
	for _, f := range findings {
		h.Level = max(h.Level, f.Level)
		if f.Level >= reasonsFrom {
			h.Reasons = append(h.Reasons, f.Reason)
		}
	}
	return h
}

// Worst returns the worst level of the findings.
func Worst(findings []Finding) Level { return summarise(findings, Unhealthy).Level }

// OfStatus returns the health that a cluster's status reports.
func OfStatus(s *rppv1.StatusResponse) (Health, error) {
	h := Health{Reasons: list(s.Reasons), Findings: FromMessages(s.Findings)}
	err := h.Level.UnmarshalText([]byte(s.Health))
	return h, err
}

// complete fills in remedies and times, and sorts the worst findings first. A problem that was
// among the previous findings keeps its time.
func complete(findings, previous []Finding, now time.Time) []Finding {
	type problem struct {
		cause   Cause
		subject string
	}
	began := map[problem]int64{}
	for _, f := range previous {
		began[problem{f.Cause, f.Subject}] = f.Since
	}
	for i := range findings {
		f := &findings[i]
		f.Cause = f.Cause.known()
		f.Remedy = cmp.Or(f.Remedy, f.usualRemedy())
		if f.Since <= 0 || f.Since > now.UnixMilli() {
			f.Since = now.UnixMilli()
		}
		if earlier := began[problem{f.Cause, f.Subject}]; earlier > 0 {
			f.Since = min(f.Since, earlier)
		}
	}
	slices.SortStableFunc(findings, func(a, b Finding) int { return cmp.Compare(b.Level, a.Level) })
	return findings
}

// Messages converts findings to their form in the API.
func Messages(findings []Finding) (list []*rppv1.HealthFinding) {
	for _, f := range findings {
		list = append(list, &rppv1.HealthFinding{
			Level: f.Level.String(), Cause: string(f.Cause), Subject: f.Subject, Reason: f.Reason, Remedy: f.Remedy, SinceMs: f.Since,
		})
	}
	return list
}

// FromMessages is the inverse of Messages. A level that this release does not know counts as degraded.
func FromMessages(list []*rppv1.HealthFinding) (findings []Finding) {
	for _, m := range list {
		f := Finding{Cause: Cause(m.Cause), Subject: m.Subject, Reason: m.Reason, Remedy: m.Remedy, Since: m.SinceMs}
		if f.Level.UnmarshalText([]byte(m.Level)) != nil {
			f.Level = Degraded
		}
		findings = append(findings, f)
	}
	return findings
}

// SetMember sets a member's findings, and its level and reasons to match.
func SetMember(m *rppv1.Member, findings []*rppv1.HealthFinding) {
	h := summarise(FromMessages(findings), Healthy)
	m.Health, m.Reasons, m.Findings = h.Level.String(), h.Reasons, findings
}

// Report returns a node's findings as it tells them to other nodes: few, short and printable,
// so that the leader accepts the report whatever an error message contains.
func (h Health) Report() (list []*rppv1.HealthFinding) {
	for _, f := range h.Findings[:min(len(h.Findings), reportedMax)] {
		list = append(list, &rppv1.HealthFinding{Level: f.Level.String(), Cause: string(f.Cause), Reason: printable(f.Reason), SinceMs: f.Since})
	}
	return list
}

// DescribeFault returns the text with which a node tells others why it stops. It is empty without a fault.
func DescribeFault(fault error) string {
	if fault == nil {
		return ""
	}
	return printable(fault.Error())
}

// printable shortens a message to one line of printable characters.
func printable(message string) string {
	message = strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, message)
	if len(message) > messageBytesMax {
		message = strings.ToValidUTF8(message[:messageBytesMax-len("…")], "") + "…"
	}
	return message
}
