package admin

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// namesShown is how many nodes a list in the summary names, so that its length does not depend on the cluster's size.
const namesShown = 3

// printSummary prints the status in a few lines. It shows every problem with its remedy, but only the first note.
func printSummary(w io.Writer, s *rppv1.StatusResponse) error {
	_ = output.Line(w, 0, "cluster %s, chain %d: %s; leader %s", s.Cluster, s.ChainId, s.Health, cmp.Or(s.Leader, "none"))
	findings, omitted := withFirstNote(health.FromMessages(s.Findings))
	_ = remote.PrintFindings(w, s.Reasons, findings)
	if omitted > 0 {
		_ = output.Line(w, 2, "--verbose shows %s", output.Count(omitted, "more note"))
	}
	if len(s.Unknown) > 0 {
		return printWithoutLeader(w, s)
	}
	printFinalise(w, s)
	t := output.NewTable(w)
	voters := summariseNodes(s.Members, "voter")
	if spare := describeSpareVoters(s.Quorum); spare != "" {
		voters += "; " + spare
	}
	t.Row("voters", voters)
	t.Row("workers", summariseNodes(s.Members, "worker"))
	t.Row("devices", summariseDevices(s.Members))
	t.Row("jobs", summariseQueue(s.Queue))
	if reason := whyJobsWait(s.Queue); reason != "" {
		t.Row("waiting", reason)
	}
	t.Row("recently", summariseCapacity(s.Capacity))
	return t.Flush()
}

// withFirstNote removes all notes but the first from the findings. A note is a finding that does not affect the health.
// The notes about settings all stay, because an operator may rely on a value that does not apply.
func withFirstNote(findings []health.Finding) (kept []health.Finding, omitted int) {
	hasNote := false
	for _, f := range findings {
		isNote := f.Level == health.Healthy && f.Cause != health.SettingsDiffer && f.Cause != health.RetentionLimited
		if isNote && hasNote {
			omitted++
			continue
		}
		kept = append(kept, f)
		hasNote = hasNote || isNote
	}
	return kept, omitted
}

// summariseNodes counts and names the nodes of a role by their state, the working nodes first.
func summariseNodes(members []*rppv1.Member, role string) string {
	states, names := []string{"alive"}, map[string][]string{}
	for _, m := range members {
		if m.Role != role {
			continue
		}
		state := cmp.Or(m.Liveness, "unknown")
		switch {
		case m.Quarantined:
			state = "quarantined"
		case m.Fault != "" && !present(m):
			state = "failed"
		case m.Liveness == "left":
			state = health.DescribeLiveness(m.Liveness)
		case present(m) && awaitsVote(m):
			state = "without a vote yet"
		case present(m) && m.CannotServe != "":
			state = "unable to serve"
		case m.Draining && present(m):
			state = "drained"
		}
		if !slices.Contains(states, state) {
			states = append(states, state)
		}
		names[state] = append(names[state], m.Name)
	}
	var parts []string
	for _, state := range states {
		if list := names[state]; len(list) > 0 {
			parts = append(parts, fmt.Sprintf("%d %s (%s)", len(list), state, abridge(list)))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

// describeSpareVoters says how many more voters may fail. It returns "" if the leader does not say so.
func describeSpareVoters(q *rppv1.Quorum) string {
	switch {
	case q == nil || q.MayFail == nil:
		return ""
	case q.GetMayFail() == 0:
		return "no more voters may fail"
	}
	return output.Count(q.GetMayFail(), "more voter") + " may fail"
}

// awaitsVote reports whether a node is a voter that does not count towards the majority yet.
func awaitsVote(m *rppv1.Member) bool {
	return m.Role == "voter" && m.RaftState != "leader" && m.RaftState != "follower"
}

func abridge(names []string) string {
	if len(names) > namesShown {
		names = append(slices.Clone(names[:namesShown-1]), "…")
	}
	return strings.Join(names, ", ")
}

// summariseDevices counts the devices of the running nodes.
func summariseDevices(members []*rppv1.Member) string {
	var busy, idle, unavailable int
	for _, m := range members {
		if !present(m) {
			continue
		}
		for _, d := range m.Devices {
			switch {
			case jobName(d.Running) != "":
				busy++
			case d.Quarantined || d.Standing != "" || m.Quarantined || m.Draining:
				unavailable++
			default:
				idle++
			}
		}
	}
	text := fmt.Sprintf("%d busy, %d idle", busy, idle)
	if unavailable > 0 {
		text += fmt.Sprintf(", %d unavailable", unavailable)
	}
	return text
}

// summariseQueue counts a job as running until the voters have verified its proof.
func summariseQueue(q *rppv1.Queue) string {
	return fmt.Sprintf("%d waiting, %d running; %d released, %d failed, %d cancelled",
		q.GetWaiting(), q.GetRunning()+q.GetAssembled(), q.GetReleased(), q.GetFailed(), q.GetCancelled())
}

// whyJobsWait returns an empty string if no job waits.
func whyJobsWait(q *rppv1.Queue) string {
	switch {
	case q.GetWaiting() == 0:
		return ""
	case q.StrandedReason != "":
		return fmt.Sprintf("no device can prove %s: %s", output.Count(q.Stranded, "job"), q.StrandedReason)
	}
	return fmt.Sprintf("the oldest unproven job is %s old; see 'rpp-node jobs'", output.Age(time.Duration(q.OldestUnprovenMs)*time.Millisecond))
}

func summariseCapacity(c *rppv1.Capacity) string {
	if c == nil {
		return "unknown; the leader did not report it"
	}
	return fmt.Sprintf("%.0f proofs an hour in the last %s, utilisation %.0f %%",
		c.ProofsPerHour, output.Age(time.Duration(c.WindowMs)*time.Millisecond), 100*c.Utilisation)
}
