package health

import (
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// departedVoter judges a voter that has shut down by how long it stays away, because a voter that fails to start
// again often cannot say so. An earlier assessment, which may be another leader's, can know of a longer absence.
func (a *assessment) departedVoter(m *rppv1.Member, now time.Time) {
	since := m.SeenMs
	for _, f := range a.status.Findings {
		if Cause(f.Cause) == NodeDown && f.Subject == m.Name && f.SinceMs > 0 {
			since = min(since, f.SinceMs)
		}
	}
	if now.Sub(time.UnixMilli(since)) < restartGrace {
		f := a.add(Healthy, NodeDown, m.Name, "%s has shut down", m.Name)
		f.Since, f.Remedy = since, "start "+m.Name+" again before you stop another voter"
		return
	}
	f := a.add(Degraded, NodeDown, m.Name, "%s has shut down and has not returned", m.Name)
	f.Since = since
	f.Remedy = "start " + m.Name + " again, and read its log if it does not start"
	if a.status.Leader != "" {
		f.Remedy += "; only if you no longer want the voter, run 'rpp-node cluster remove " + m.Name + "'"
	}
}

// leader checks that the leader can store and replicate a job. A full disk is among the conditions of admission.
func (a *assessment) leader() {
	for _, m := range a.status.Members {
		if m.Name != a.status.Leader {
			continue
		}
		for _, f := range FromMessages(m.Findings) {
			if f.Cause == DataMissing || f.Cause == CannotReplicate {
				a.add(Unhealthy, f.Cause, "", "the leader %s cannot accept jobs: %s", m.Name, f.Reason).Remedy = a.leaderRemedy(f.Cause)
			}
		}
	}
}

// leaderRemedy returns the remedy for a problem that keeps the leader from accepting jobs.
func (a *assessment) leaderRemedy(cause Cause) string {
	repair := cause.remedy(a.status.Leader)
	if !slices.ContainsFunc(a.status.Members, couldLead) {
		return repair
	}
	return "the leader hands over to another voter by itself, or at once with 'rpp-node cluster transfer'; then " + repair
}

func couldLead(m *rppv1.Member) bool {
	return m.RaftState == "follower" && m.Liveness == livenessAlive && m.CannotServe == "" && m.Health != Unhealthy.String()
}

// blameDisks corrects the remedies that send the operator to look for a majority, if a majority is running but voters
// have slow or stalled disks. Elections and commands wait for those disks.
func (a *assessment) blameDisks() {
	if q := a.status.Quorum; q == nil || q.Reachable <= q.Voters/2 {
		return
	}
	var slow []string
	for _, m := range a.status.Members {
		if m.Role == roleVoter && slices.ContainsFunc(FromMessages(m.Findings), Finding.isAboutSlowDisk) {
			slow = append(slow, m.Name)
		}
	}
	if len(slow) == 0 {
		return
	}
	for i, f := range a.findings {
		if f.needsMajority() {
			a.findings[i].Remedy = "a slow disk is the likely cause; " + DiskSlow.remedy(strings.Join(slow, ", "))
		}
	}
}

func (f Finding) isAboutSlowDisk() bool { return f.Cause == DiskSlow || f.Cause == DiskStalled }

// needsMajority reports whether the finding's usual remedy is to check for a majority of the voters.
func (f Finding) needsMajority() bool {
	switch f.Cause {
	case NoLeader:
		return true
	case NotReady:
		return f.usualRemedy() == NotReady.remedy(f.Subject)
	case RecentRefusals:
		return fault.Code(f.Subject) == fault.CodeNoQuorum || fault.Code(f.Subject) == fault.CodeNoLeader
	}
	return false
}
