package health

import (
	"fmt"
	"maps"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// Assess judges a cluster by the facts in its status, and writes the findings, the level and the
// reasons into that status. The cluster is unhealthy if it refuses every valid job, and degraded
// if it refuses some or if a part of it does not work. Problems that the status already lists keep
// their times, so assessing twice changes nothing. Members whose last report is old become stale.
func Assess(s *rppv1.StatusResponse, now time.Time) {
	for _, m := range s.Members {
		if m.Liveness == livenessAlive && now.Sub(time.UnixMilli(m.SeenMs)) > staleAfter {
			m.Liveness = livenessStale
		}
		if m.Liveness == livenessDead || m.Liveness == livenessLeft { // What it said last no longer holds.
			m.Health, m.Reasons, m.Findings = "", nil, nil
		}
	}
	a := assessment{status: s}
	a.quorum()
	if reason := s.Unknown[FieldAdmission]; reason != "" {
		a.add(Degraded, StateUnknown, "", "the workers, jobs, keys and settings are unknown: %s", reason)
	} else {
		a.upgrade()
		a.admission()
		a.leader()
		a.pools()
		a.settings()
	}
	for _, m := range s.Members {
		a.member(m, now)
	}
	a.blameDisks()
	h := summarise(complete(abridge(a.findings), FromMessages(s.Findings), now), Degraded)
	s.Health, s.Reasons, s.Findings = h.Level.String(), h.Reasons, Messages(h.Findings)
}

// Values of the fields of a Member.
const (
	livenessAlive   = "alive"
	livenessDead    = "dead"
	livenessLeft    = "left"
	livenessStale   = "stale"
	livenessSuspect = "suspect"
	livenessUnknown = "unknown"
	roleVoter       = "voter"
)

// assessment collects the findings about one status.
type assessment struct {
	status   *rppv1.StatusResponse
	findings []Finding
}

// add appends a finding. The result is valid until the next call.
func (a *assessment) add(level Level, cause Cause, subject, format string, args ...any) *Finding {
	a.findings = append(a.findings, Finding{Level: level, Cause: cause, Subject: subject, Reason: fmt.Sprintf(format, args...)})
	return &a.findings[len(a.findings)-1]
}

// quorum checks that there is a leader and a majority of voters.
func (a *assessment) quorum() {
	if a.status.Leader == "" {
		a.add(Unhealthy, NoLeader, "", "no leader")
	}
	if q := a.status.Quorum; q != nil && q.Reachable <= q.Voters/2 {
		a.add(Unhealthy, NoMajority, "", "no majority: %s", DescribeQuorum(q))
	}
}

// upgrade checks that the cluster's stored data does not wait for its upgrade. A cluster without members is being founded.
func (a *assessment) upgrade() {
	if s := a.status; s.LogVersion != 0 && s.LogVersion < fsm.PeerVersionMin && len(s.Members) > 0 {
		a.add(Unhealthy, OldRelease, "", "all jobs and changes are refused until every voter has announced log version %d", fsm.PeerVersionMin).
			Remedy = "start every voter with 0.9.0 or later, or run 'rpp-node cluster remove NAME' for a voter that will not return"
	}
}

// pools warns of the pools that will soon be unable to replace their workers.
func (a *assessment) pools() {
	for _, pool := range slices.Sorted(maps.Keys(a.status.ExpiringPoolsMs)) {
		at := time.UnixMilli(a.status.ExpiringPoolsMs[pool]).UTC().Format(time.RFC3339)
		a.add(Degraded, PoolToken, pool, "the token of pool %s expires at %s, after which no worker can join the pool", pool, at)
	}
}

// member checks one node. No problem of a single node makes the cluster worse than degraded.
func (a *assessment) member(m *rppv1.Member, now time.Time) {
	if m.NoVote != "" {
		a.add(Degraded, NoVote, m.Name, "%s has no vote: %s", m.Name, m.NoVote)
	}
	if m.Fault != "" && m.Liveness != livenessAlive {
		f := a.add(Degraded, NodeDown, m.Name, "%s has stopped on a fault: %s", m.Name, printable(m.Fault))
		f.Since = m.SeenMs
		f.Remedy = fmt.Sprintf("read the log of %s, fix the cause, and start the node again; only if the node is permanently lost, run 'rpp-node cluster remove %s'", m.Name, m.Name)
		return
	}
	if m.Liveness == livenessLeft {
		if m.Role == roleVoter && m.NoVote == "" {
			a.departedVoter(m, now)
		}
		return
	}
	if m.Liveness == livenessUnknown {
		a.add(Degraded, NodeDown, m.Name, "%s has not been heard from yet", m.Name).
			Remedy = fmt.Sprintf("wait a few seconds if %s has just joined or started; otherwise %s", m.Name, NodeDown.remedy(m.Name))
		return
	}
	if m.Liveness != livenessAlive {
		f := a.add(Degraded, NodeDown, m.Name, "%s is %s", m.Name, m.Liveness)
		if m.Liveness == livenessDead {
			f.Since = m.SeenMs
			if a.status.Leader != "" {
				f.Remedy = NodeDown.remedy(m.Name) + "; only if the node is permanently lost, run 'rpp-node cluster remove " + m.Name + "'"
			}
		}
		return
	}
	lacksKeys := m.KeysReady < m.KeysWanted
	for _, f := range ownFindings(m) {
		switch {
		case f.Cause == KeysMissing && lacksKeys:
		case f.Cause == DiskFull && m.Role != roleVoter:
			full := a.add(Degraded, DiskFull, m.Name, "%s is %s: %s", m.Name, f.Level, f.Reason)
			full.Since, full.Remedy = f.Since, "free disk space on "+m.Name+", or enlarge its volume; the retention does not affect a worker"
		case f.Level == Healthy:
			a.add(Healthy, f.Cause, m.Name, "%s: %s", m.Name, f.Reason).Since = f.Since
		default:
			a.add(Degraded, f.Cause, m.Name, "%s is %s: %s", m.Name, f.Level, f.Reason).Since = f.Since
		}
	}
	if lacksKeys {
		a.add(Degraded, KeysMissing, m.Name, "%s holds %d of %d keys", m.Name, m.KeysReady, m.KeysWanted)
	}
	if a.status.Unknown[FieldMembers] != "" { // Drains and quarantines may have ended.
		return
	}
	if len(m.UnreachableWorkers) > 0 {
		a.add(Degraded, WorkerLink, m.Name, "%s cannot connect to %s, so they cannot share a proof", m.Name, abridged(m.UnreachableWorkers))
	}
	if m.Draining {
		a.add(Healthy, NodeDrained, m.Name, "%s is drained and gets no work", m.Name)
	}
	if m.Quarantined {
		a.add(Degraded, NodeQuarantine, m.Name, "%s is quarantined", m.Name)
		return
	}
	listed := map[string]bool{} // UUIDs: the slots of a GPU are one finding
	for _, d := range m.Devices {
		switch {
		case !d.Quarantined || listed[d.Uuid]:
		case d.Uuid == "":
			a.add(Degraded, DeviceQuarantine, d.Name, "%s is quarantined", d.Name)
		default:
			listed[d.Uuid] = true
			a.add(Degraded, DeviceQuarantine, d.Name, "%s is quarantined, with all slots of its GPU %s (%s)", d.Name, d.Kind, d.Uuid)
		}
	}
}

// ownFindings returns what a node says about itself. Its level spreads faster than its findings, so it may stand alone.
func ownFindings(m *rppv1.Member) []Finding {
	if len(m.Findings) > 0 || m.Health == "" || m.Health == Healthy.String() {
		return FromMessages(m.Findings[:min(len(m.Findings), reportedMax)])
	}
	reason := "no reason given"
	if len(m.Reasons) > 0 {
		reason = m.Reasons[0]
	}
	return FromMessages([]*rppv1.HealthFinding{{Level: m.Health, Reason: reason}})
}

// abridge keeps listedMax findings of each cause and replaces the rest by their count, so that
// the loss of a large fleet does not bury the other findings.
func abridge(findings []Finding) (kept []Finding) {
	count, level := map[Cause]int{}, map[Cause]Level{}
	for _, f := range findings {
		c := f.Cause.known()
		if count[c]++; count[c] <= listedMax {
			kept = append(kept, f)
		} else {
			level[c] = max(level[c], f.Level)
		}
	}
	for _, c := range Causes() {
		if more := count[c] - listedMax; more > 0 {
			kept = append(kept, Finding{
				Level: level[c], Cause: c, Reason: fmt.Sprintf("%d more findings of the kind %s", more, c),
				Remedy: "list the nodes with 'rpp-node cluster members'",
			})
		}
	}
	return kept
}
