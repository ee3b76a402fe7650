package health

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/scheduler"
)

// Monitor is a node's memory from one assessment to the next: when each problem began, and which
// submissions were refused. The zero value is ready for use.
type Monitor struct {
	mu       sync.Mutex // guards the rest
	own      []Finding
	cluster  []Finding
	assessed bool
	adopted  time.Time
	closed   []fault.Code // the codes that the latest assessment explains by a lasting condition
	recent   map[fault.Code]*refusals
	refused  uint64
}

// refusals are refusals with one code, each less than refusalSpan after the one before.
type refusals struct {
	first, last time.Time
	count       uint64
	reason      string
}

// Node judges a node by what it knows about itself. A node that is not ready is unhealthy.
func (m *Monitor) Node(name string, n Node, t *Tracker, now time.Time) Health {
	var findings []Finding
	for _, reason := range n.Ready() {
		findings = append(findings, Finding{Level: Unhealthy, Cause: NotReady, Reason: reason})
	}
	findings = slices.Concat(findings, n.Findings(), t.findings())
	for i := range findings {
		findings[i].Subject = name
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.own = complete(findings, m.own, now)
	return summarise(m.own, Healthy)
}

// Assess is the function Assess with memory: it adds the refusals to the status, keeps the times
// of problems that were seen before, and remembers the result.
func (m *Monitor) Assess(s *rppv1.StatusResponse, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s.Admission != nil {
		m.addRefusals(s, now)
	}
	s.Findings = Messages(m.cluster)
	Assess(s, now)
	m.cluster, m.assessed = FromMessages(s.Findings), true
}

// Adopt takes over the leader's assessment, so that all voters report the same, and so that
// problems keep their times when this voter becomes the leader.
func (m *Monitor) Adopt(findings []*rppv1.HealthFinding, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cluster, m.assessed, m.adopted = FromMessages(findings), true, now
}

// AdoptedWithin reports whether the latest call of Adopt is at most that long ago.
func (m *Monitor) AdoptedWithin(span time.Duration, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return now.Sub(m.adopted).Abs() <= span
}

// Cluster returns the latest assessment of the cluster, and false if there is none yet.
func (m *Monitor) Cluster() (Health, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return summarise(m.cluster, Degraded), m.assessed
}

// Refused records the error of a submission, and reports whether it counts against the cluster.
func (m *Monitor) Refused(err error, now time.Time) bool {
	if !clustersFault(err) {
		return false
	}
	e := fault.Of(err)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refused++
	if e.Code == fault.CodeFrozen || slices.Contains(m.closed, e.Code) {
		return true // The finding of the condition ends as soon as the condition does.
	}
	r := m.recent[e.Code]
	if r == nil || now.Sub(r.last).Abs() > refusalSpan {
		if r = (&refusals{first: now}); m.recent == nil {
			m.recent = map[fault.Code]*refusals{}
		}
		m.recent[e.Code] = r
	}
	r.last, r.count, r.reason = now, r.count+1, clip(e.Message)
	if e.Kind == fault.Internal { // Every member may read the status, and the log has the details.
		r.reason = "an internal error"
	}
	return true
}

// clustersFault reports whether an error means that the cluster refused a job that may be valid.
// A tenant's mistakes, its quota, its oversized jobs and its own cancellations do not count, so no
// tenant can make the cluster look unwell. Neither does a change of the leader, after which clients try again.
func clustersFault(err error) bool {
	if err == nil || errors.Is(err, context.Canceled) || errors.Is(err, scheduler.ErrOversized) {
		return false
	}
	e := fault.Of(err)
	return isRefusal(e.Code, e.Kind)
}

// RefusalCodes lists the error codes that Monitor.Refused counts.
func RefusalCodes() []fault.Code {
	return slices.DeleteFunc(fault.Codes(), func(c fault.Code) bool { return !isRefusal(c, fault.KindOf(c)) })
}

func isRefusal(code fault.Code, kind fault.Kind) bool {
	switch code {
	case fault.CodeFrozen, fault.CodeNotFinalised, fault.CodeKeyChanged, fault.CodeQueueFull, fault.CodeOverload:
		return true
	case fault.CodeNoLeader, fault.CodeStarting:
		return false
	default:
		return slices.Contains([]fault.Kind{fault.NoSpace, fault.Unavailable, fault.Corrupt, fault.Internal}, kind)
	}
}

// addRefusals writes the refusals into a leader's status. The lock is held.
func (m *Monitor) addRefusals(s *rppv1.StatusResponse, now time.Time) {
	m.closed, s.Admission.Recent = nil, nil
	shown := map[fault.Code]bool{}
	for _, r := range s.Admission.Closed {
		code := fault.Code(r.Code)
		shown[code] = true
		// A full queue opens and closes many times a second, so its refusals are remembered.
		if fault.KindOf(code) != fault.Exhausted {
			m.closed = append(m.closed, code)
			delete(m.recent, code)
		}
	}
	for _, code := range slices.Sorted(maps.Keys(m.recent)) {
		if r := m.recent[code]; now.Sub(r.last).Abs() > refusalSpan {
			delete(m.recent, code)
		} else if !shown[code] {
			s.Admission.Recent = append(s.Admission.Recent, &rppv1.Refusal{Code: string(code), Reason: r.reason, Count: r.count, SinceMs: r.first.UnixMilli()})
		}
	}
	if s.Queue != nil {
		s.Queue.Refused = m.refused
	}
}
