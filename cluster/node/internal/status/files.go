package status

import (
	"fmt"
	"slices"

	"rpp-node/cluster/internal/replication/replica"
	"rpp-node/cluster/monitor/health"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// votes reports whether this voter has its vote.
func (loc *Local) votes() (votes bool) {
	loc.Machine.View(func(s *fsm.State) { votes = slices.Contains(s.Voters(), loc.Self.ID) })
	return votes
}

// shortfall is zero while this voter's state may be out of date, because that state can list files that have expired.
func (loc *Local) shortfall() replica.Shortfall {
	if leader, _ := loc.View.RaftLeader(); leader == "" || !loc.Recorder.Replayed() {
		return replica.Shortfall{}
	}
	return loc.Inventory.Shortfall(loc.Self.Now())
}

func (loc *Local) fileFindings() (list []health.Finding) {
	s := loc.shortfall()
	if s.Overdue > 0 {
		reason := "it still has to copy " + replica.Files(s.Missing)
		if s.Unavailable > 0 {
			reason += fmt.Sprintf(", including %d that no running voter has", s.Unavailable)
		}
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.FilesMissing, Reason: reason})
	}
	if s.Lost > 0 {
		reason := "the cluster has lost " + replica.Files(s.Lost)
		if jobs := loc.Inventory.LostJobs(artifact.Proof); len(jobs) > 0 {
			reason += fmt.Sprintf(", including the proof of job %.16s", jobs[0])
		}
		list = append(list, health.Finding{Level: health.Degraded, Cause: health.FilesLost, Reason: reason})
	}
	return list
}
