package jobs

import (
	"context"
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

// timelineOf returns a job's timeline. It looks in the leader's memory, then on the local disk, and then asks the
// other voters, because the voter that was the leader when the job ended has stored it. The timeline is empty if no
// attempt is recorded, and nil if it may be on a voter that does not answer, or is lost.
func (js *Service) timelineOf(ctx context.Context, j *fsm.Job) *rppv1.Timeline {
	if t := js.Leader.Timeline(ctx, j.ID); t != nil {
		return t
	}
	if t, err := timeline.Decode(js.Timelines.stored(j.ID)); err == nil {
		return t
	}
	if j.IsLive() || wasWithdrawn(j) && js.hasLedSince(j) {
		return &rppv1.Timeline{}
	}
	allAnswered := true
	for _, voter := range js.Commit.Voters() {
		if voter == js.Self.ID {
			continue
		}
		c, ok := js.Peers.Of(voter)
		if !ok {
			allAnswered = false
			continue
		}
		asking, cancel := context.WithTimeout(ctx, stretch.Timeout(timelineTimeout))
		resp, err := c.Peer.Timeline(asking, &internalv1.TimelineRequest{Job: j.ID[:]})
		if cancel(); err != nil {
			allAnswered = false
			continue
		}
		if t, err := timeline.Decode(resp.Timeline); err == nil {
			return t
		}
	}
	if allAnswered && wasWithdrawn(j) {
		return &rppv1.Timeline{}
	}
	return nil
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
