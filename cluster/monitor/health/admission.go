package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// admission finds out which valid jobs the cluster refuses, and why.
func (a *assessment) admission() {
	s := a.status
	families, closed := s.Admission.GetFamilies(), s.Admission.GetClosed()
	open := func(refused ...[]string) bool {
		all := slices.Concat(refused...)
		return len(families) == 0 || slices.ContainsFunc(families, func(f string) bool { return !slices.Contains(all, f) })
	}
	refused := [][]string{s.Frozen}
	for _, r := range closed {
		refused = append(refused, r.Families)
	}
	// Conditions that close a few families each make the cluster unhealthy when together they close all.
	partial := Degraded
	if !open(refused...) && !slices.ContainsFunc(closed, func(r *rppv1.Refusal) bool { return !open(r.Families) }) {
		partial = Unhealthy
	}
	deviceless := false
	for _, r := range closed {
		level, which := partial, "jobs of "+strings.Join(r.Families, ", ")
		if !open(r.Families) {
			level, which = Unhealthy, "all jobs"
		}
		switch fault.Code(r.Code) {
		case fault.CodeNoDevice:
			deviceless = true
			a.add(level, NoDevice, "", "no device takes work, so %s are refused: %s", which, whyNoDevice(s))
		case fault.CodeDiskFull:
			a.add(level, DiskFull, "", "%s are refused: %s", which, r.Reason).Remedy = a.leaderRemedy(DiskFull)
		default:
			a.add(level, Overloaded, r.Code, "%s are refused (%s): %s", which, r.Code, r.Reason)
		}
	}
	switch {
	case deviceless || slices.ContainsFunc(s.Members, takesWork):
	case s.Admission != nil:
		a.add(Degraded, NoDevice, "", "no device takes work, so accepted jobs wait: %s", whyNoDevice(s))
	default: // There is no word from the scheduler, which refuses all jobs when it has no device.
		a.add(Unhealthy, NoDevice, "", "no device takes work: %s", whyNoDevice(s))
	}
	if n := s.Queue.GetStranded(); n > 0 {
		a.add(Degraded, JobsStranded, "", "no device can prove %d of the accepted jobs: %s", n, s.Queue.StrandedReason)
	}
	a.fullVoters()
	for _, family := range s.Frozen {
		a.add(partial, FamilyFrozen, family, "%s is frozen by an incident: its jobs are refused", family).Since = s.FrozenSinceMs[family]
	}
	for _, r := range s.Admission.GetRecent() {
		f := a.add(Degraded, RecentRefusals, r.Code, "submissions were refused with %s (%d recently): %s", r.Code, r.Count, r.Reason)
		f.Since, f.Remedy = r.SinceMs, refusalRemedy(fault.Code(r.Code))
	}
}

// fullVoters checks that a majority of the voters has disk space for a witness. The leader's own disk
// is among the conditions that it reports.
func (a *assessment) fullVoters() {
	voters, able := 0, 0
	var full []string
	for _, m := range a.status.Members {
		if m.Role != roleVoter || m.RaftState == "learner" || a.status.Admission != nil && m.RaftState == "" {
			continue
		}
		voters++
		switch {
		case m.Liveness != livenessAlive:
		case slices.ContainsFunc(m.Findings, func(f *rppv1.HealthFinding) bool { return Cause(f.Cause) == DiskFull }):
			full = append(full, m.Name)
		default:
			able++
		}
	}
	reported := slices.ContainsFunc(a.findings, func(f Finding) bool { return f.Cause == DiskFull })
	if len(full) > 0 && able <= voters/2 && !reported {
		names := strings.Join(full, ", ")
		a.add(Unhealthy, DiskFull, "", "all jobs are refused: a witness cannot be stored on a majority of the voters, because the disk is full on %s", names).
			Remedy = DiskFull.remedy(names)
	}
}

// takesWork reports whether a node has a device that gets work.
func takesWork(m *rppv1.Member) bool {
	if m.Draining || m.Quarantined || m.Liveness != livenessAlive && m.Liveness != livenessSuspect {
		return false
	}
	return slices.ContainsFunc(m.Devices, func(d *rppv1.Device) bool { return !d.Quarantined && d.Standing == "" })
}

// whyNoDevice says what is the matter with the nodes that could prove.
func whyNoDevice(s *rppv1.StatusResponse) string {
	var states []string
	for _, m := range s.Members {
		switch {
		case m.Role == roleVoter && len(m.Devices) == 0 || m.Liveness == livenessLeft:
		case m.Liveness == livenessUnknown:
			states = append(states, m.Name+" has not been heard from yet")
		case m.Liveness != livenessAlive:
			states = append(states, m.Name+" is "+m.Liveness)
		case m.Quarantined:
			states = append(states, m.Name+" is quarantined")
		case m.Draining:
			states = append(states, m.Name+" is drained")
		case len(m.Devices) == 0:
			states = append(states, m.Name+" has not offered a device")
		case m.Devices[0].Quarantined:
			states = append(states, m.Devices[0].Name+" is quarantined")
		default:
			states = append(states, fmt.Sprintf("%s (%s)", m.Devices[0].Name, m.Devices[0].Standing))
		}
	}
	return cmp.Or(abridged(states), "no worker is running")
}

// abridged joins the first namedMax items, and counts the rest.
func abridged(items []string) string {
	if more := len(items) - namedMax; more > 0 {
		return fmt.Sprintf("%s, and %d more", strings.Join(items[:namedMax], ", "), more)
	}
	return strings.Join(items, ", ")
}

// refusalRemedy is the operator's remedy for a refusal. For most codes it is the submitter's.
func refusalRemedy(code fault.Code) string {
	switch code {
	case fault.CodeQueueFull, fault.CodeOverload:
		return Overloaded.remedy("")
	case fault.CodeNoDevice:
		return "start a worker that can prove these jobs"
	}
	return fault.New(code, "").Remedy
}
