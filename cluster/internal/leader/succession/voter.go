package succession

import (
	"slices"
	"time"

	"rpp-node/cluster/monitor/health"
)

// Voter is a voter with a vote, as the leader sees it.
type Voter struct {
	ID, Name string
	Leads    bool

	Alive bool // by gossip
	// Heard means that the voter has answered Raft within the last seconds, and Prompt within one heartbeat timeout.
	Heard, Prompt bool
	LastIndex     uint64
	// Blocked means that large messages do not pass between the leader and the voter.
	Blocked bool
	// Refused is Link.Refused of the leader's link to the voter.
	Refused bool

	// Level and Findings are what the voter says about itself. Without a report they come from gossip, which may
	// lack the findings.
	Level    health.Level
	Findings []health.Finding
	// Reported means that the voter's latest report is on time.
	Reported bool
	// AvailableBytes is the space for new jobs. It is 0 if it is not known.
	AvailableBytes uint64
	// SyncTime is how long a sync of its disk takes, or 0 if its report does not say so. If the recent syncs differ,
	// it is a low value for the leader and a high value for a follower, so that a doubt causes no handover.
	SyncTime time.Duration
	// LeaderSyncTime is the SyncTime with which a follower has recently been too slow as the leader, or 0.
	LeaderSyncTime time.Duration

	// Obstacle says why the voter cannot store a job or lead. Planner.Judge sets it, and leaves it nil for an able voter.
	Obstacle *Obstacle
}

// Obstacle is a reason why a voter cannot serve.
type Obstacle struct {
	Cause  health.Cause
	Reason string
	// Unreported means that only the leader sees the obstacle, so that no other finding names it.
	Unreported bool
}

// OwnObstacle returns the first of a voter's own findings that keeps it from serving, or nil.
func OwnObstacle(findings []health.Finding) *Obstacle {
	for _, f := range findings {
		if preventsServing(f.Cause) {
			return &Obstacle{Cause: f.Cause, Reason: f.Reason}
		}
	}
	return nil
}

// preventsServing reports whether a voter with that problem cannot store a job or lead. NotReady is not such a
// problem, because every voter reports it during an election.
func preventsServing(c health.Cause) bool {
	switch c {
	case health.DiskFull, health.DiskStalled, health.DataMissing, health.CannotReplicate, health.OpenFiles, health.Stopping:
		return true
	}
	return false
}

// Confirmed reports whether the voter answers, and is known to have no obstacle.
func (v Voter) Confirmed() bool {
	return v.Prompt && v.Obstacle == nil && (v.Reported || v.Level == health.Healthy)
}

func (v Voter) reports(cause health.Cause) bool {
	return slices.ContainsFunc(v.Findings, func(f health.Finding) bool { return f.Cause == cause })
}

// MayFail returns how many more of the judged voters may fail before no majority can serve.
func MayFail(voters []Voter) int {
	failed := 0
	for _, v := range voters {
		if v.Obstacle != nil {
			failed++
		}
	}
	// Two followers that cannot reach each other are no majority without the leader.
	if failed == 0 && slices.ContainsFunc(voters, func(v Voter) bool { return v.reports(health.VoterLink) }) {
		failed = 1
	}
	return max((len(voters)-1)/2-failed, 0)
}
