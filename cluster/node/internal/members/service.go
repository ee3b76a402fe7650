package members

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/membership/fleet"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/transport"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Manager implements the membership calls of ClusterService, and the leader's periodic work on
// members.
type Manager struct {
	Self       *self.Self
	Tasks      *lifecycle.Group
	Machine    *fsm.Machine   // nil on a worker
	Raft       *raft.Node     // nil on a worker
	Leader     *leader.Leader // nil on a worker
	Gossip     *gossip.Gossip
	Reports    *reporting.Table
	Clones     *reporting.Clones
	Reach      *fleet.Reach
	Dialer     *transport.Dialer
	Access     Access
	Census     Census
	Commit     self.Committer
	Leadership Leadership
	Policy     Policy
	Recorder   self.Recorder
	View       *view.View

	fleet     fleet.Watch
	removals  removals
	shutdowns shutdowns
	// voterLeaves is set from the census for a voter's removal until the end of that removal.
	voterLeaves atomic.Bool
}

// Drain stops giving work to a node, or resumes if req.Undo is set. The response counts the jobs that were waiting
// and running on the node's devices.
func (mgr *Manager) Drain(ctx context.Context, caller api.Caller, req *rppv1.DrainRequest) (*rppv1.DrainResponse, error) {
	m, err := mgr.View.Member(req.Node)
	if err != nil {
		return nil, err
	}
	if m.Role == fsm.RoleWorker && !departed(m) {
		reporting.AwaitAfterElection(ctx, mgr.Leader, mgr.Self.Now(), func(time.Time) bool { return mgr.Leader.Connected(ctx, m.Name) })
	}
	before, viewErr := mgr.Leader.View(ctx)
	resp := &rppv1.DrainResponse{}
	if w, connected := before.Workers[m.Name]; viewErr != nil {
		resp.Unknown = "the leader is still taking over"
	} else if m.Role == fsm.RoleWorker && !departed(m) && (!connected || w.Silent) {
		resp.Unknown = "it is not connected to the leader"
	}
	for _, d := range before.Devices {
		if string(d.Worker) == m.Name {
			resp.Moved += uint32(len(d.Waiting))
			if d.Running != (scheduler.JobID{}) {
				resp.Running++
			}
		}
	}
	note := fsm.NewAuditNote("node.drain", m.Name, "undo", fmt.Sprint(req.Undo))
	if _, err := mgr.Commit.Finish(ctx, caller, &fsm.Drain{NodeID: m.ID, Draining: !req.Undo}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}

// Session serves a worker's session with the leader until the stream ends.
func (mgr *Manager) Session(ctx context.Context, caller api.Caller, stream api.WorkerStream) error {
	var m *fsm.Member
	mgr.Machine.View(func(s *fsm.State) { m, _ = s.Member(fsm.NodeID(caller.ID)) })
	if m == nil {
		return fault.New(fault.CodeUnauthenticated, "node %s is not a member", caller.ID)
	}
	defer mgr.fleet.Connect(m.ID)()
	return mgr.Leader.Session(ctx, m.ID, m.Name, stream)
}
