package jobs

import (
	"context"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/timeline"
)

// timelineTimeout is how long to wait for another voter's response to a timeline request.
const timelineTimeout = time.Second

// timelineOf returns a job's timeline. It looks in the leader's memory, then on the local disk, and then asks the
// other voters, because the voter that was the leader when the job ended has stored it.
func (js *Service) timelineOf(ctx context.Context, j *fsm.Job) *rppv1.Timeline {
	if t := js.Leader.Timeline(ctx, j.ID); t != nil {
		return t
	}
	if t, err := timeline.Decode(js.Timelines.stored(j.ID)); err == nil {
		return t
	}
	if j.IsLive() {
		return &rppv1.Timeline{}
	}
	for _, voter := range js.Commit.Voters() {
		c, ok := js.Peers.Of(voter)
		if !ok || voter == js.Self.ID {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, stretch.Timeout(timelineTimeout))
		resp, err := c.Peer.Timeline(asking, &internalv1.TimelineRequest{Job: j.ID[:]})
		if cancel(); err != nil {
			continue
		}
		if t, err := timeline.Decode(resp.Timeline); err == nil {
			return t
		}
	}
	return nil
}
