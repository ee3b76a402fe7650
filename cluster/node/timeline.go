package node

import (
	"context"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
)

// timelineTimeout is how long another voter may take to say whether it has a timeline.
const timelineTimeout = time.Second

func (n *Node) shelf() timeline.Shelf { return timeline.Shelf{DB: n.data} }

func (n *Node) shelve(j *fsm.Job, t *rppv1.Timeline) {
	if err := n.shelf().Put(j.ID, j.FinishedMS, t); err != nil {
		n.log.Warn("timeline not stored", "job", j.ID, "error", err)
	}
}

// shelved is what this voter has stored of a job; nil if nothing that can be read.
func (n *Node) shelved(id fsm.JobID) (b []byte) {
	var j *fsm.Job
	if n.machine.View(func(s *fsm.State) { j, _ = s.Job(id) }); j != nil && !j.Live() {
		b, _ = n.shelf().Get(id, j.FinishedMS)
	}
	return b
}

// timelineOf finds a job's timeline: in this term, on this disk, or with the voter that led at its end.
func (n *Node) timelineOf(ctx context.Context, j *fsm.Job) *rppv1.Timeline {
	if t := n.leader.Timeline(ctx, j.ID); t != nil {
		return t
	}
	if t, err := timeline.Decode(n.shelved(j.ID)); err == nil {
		return t
	}
	if j.Live() {
		return &rppv1.Timeline{}
	}
	for _, voter := range (raftAdapter{n.raft}).Voters() {
		c, ok := n.peers.of(n, voter)
		if !ok || voter == n.id {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, timelineTimeout)
		resp, err := c.Peer.Timeline(asking, connect.NewRequest(&internalv1.TimelineRequest{Job: j.ID[:]}))
		if cancel(); err != nil {
			continue
		}
		if t, err := timeline.Decode(resp.Msg.Timeline); err == nil {
			return t
		}
	}
	return nil
}

func (p peerService) Timeline(_ context.Context, _ api.Caller, req *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	if p.n.machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters keep timelines")
	}
	return &internalv1.TimelineResponse{Timeline: p.n.shelved(fsm.JobID(req.Job))}, nil
}

// expireTimelines deletes those whose jobs are past their retention.
func (n *Node) expireTimelines(now time.Time) error {
	var retention int64
	n.machine.View(func(s *fsm.State) { retention = s.Configuration().RetentionMS })
	return n.shelf().Expire(now.UnixMilli() - retention)
}
