package jobs

import (
	"context"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
)

// timelineTimeout is how long to wait for another voter's response to a timeline request.
const timelineTimeout = time.Second

const unknownBeforeElection = "the leader has changed, and the job's attempts before that change are not recorded"

// timelineOf returns a job's timeline. It looks in the leader's memory, then on the local disk, and then asks the
// other voters, because the voter that was the leader when the job ended has stored it. The timeline is empty if no
// attempt is recorded, and nil if it may be on a voter that does not answer, or is lost. unknown says why a timeline
// that is nil or empty does not show that the job never ran.
func (js *Service) timelineOf(ctx context.Context, j *fsm.Job) (line *rppv1.Timeline, unknown string) {
	if t := js.Leader.Timeline(ctx, j.ID); t != nil {
		return t, ""
	}
	if t, err := timeline.Decode(js.Timelines.stored(j.ID)); err == nil {
		return t, ""
	}
	if j.State != fsm.Released && js.hasLedSince(j) {
		return &rppv1.Timeline{}, ""
	}
	if j.IsLive() {
		return &rppv1.Timeline{}, unknownBeforeElection
	}
	line, silent := js.askVoters(ctx, j)
	switch {
	case line != nil:
		return line, ""
	case len(silent) > 0:
		return nil, "only the voter that was the leader has the job's timeline, and there is no answer from " + strings.Join(silent, ", ")
	case wasWithdrawn(j):
		return &rppv1.Timeline{}, unknownBeforeElection
	}
	return nil, "no voter has the job's timeline, because it was lost with an earlier leader or could not be stored"
}

// askVoters returns a job's timeline from another voter, or else the names of the voters that have not answered.
func (js *Service) askVoters(ctx context.Context, j *fsm.Job) (line *rppv1.Timeline, silent []string) {
	for _, voter := range js.Commit.Voters() {
		if voter == js.Self.ID {
			continue
		}
		stored, answered := js.askVoter(ctx, voter, j)
		if !answered {
			silent = append(silent, js.View.NameOf(voter.String()))
		} else if t, err := timeline.Decode(stored); err == nil {
			return t, nil
		}
	}
	slices.Sort(silent)
	return nil, silent
}

func (js *Service) askVoter(ctx context.Context, voter fsm.NodeID, j *fsm.Job) (stored []byte, answered bool) {
	c, ok := js.Peers.Of(voter)
	if !ok {
		return nil, false
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(timelineTimeout))
	defer cancel()
	resp, err := c.Peer.Timeline(ctx, &internalv1.TimelineRequest{Job: j.ID[:]})
	return resp.GetTimeline(), err == nil
}

// wasWithdrawn reports whether a job has ended in a way that needs no attempt: by a cancellation or by its deadline.
func wasWithdrawn(j *fsm.Job) bool {
	return j.State == fsm.Cancelled || j.Code == fault.CodeDeadline
}

// hasLedSince reports whether this node has been the leader since a job was accepted, and so knows all its attempts.
func (js *Service) hasLedSince(j *fsm.Job) bool {
	began, leads := js.Leader.Began()
	return leads && began.UnixMilli() <= j.AcceptedMS
}
