package members

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/fleet"
	"rpp-node/cluster/internal/lifecycle"
	"rpp-node/cluster/leader"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/raft"
	"rpp-node/cluster/transport"
	"rpp-node/scheduler"
)

// Manager implements the membership calls of ClusterService, and the leader's periodic work on
// members.
type Manager struct {
	Self     *self.Self
	Tasks    *lifecycle.Group
	Machine  *fsm.Machine   // nil on a worker
	Raft     *raft.Node     // nil on a worker
	Leader   *leader.Leader // nil on a worker
	Gossip   *gossip.Gossip
	Reports  *reporting.Table
	Clones   *reporting.Clones
	Reach    *fleet.Reach
	Dialer   *transport.Dialer
	Access   Access
	Commit   self.Committer
	Recorder self.Recorder
	View     *view.View

	fleet    fleet.Watch
	removals removals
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
	if _, err := mgr.Commit.Propose(ctx, caller, &fsm.Drain{NodeID: m.ID, Draining: !req.Undo}); err != nil {
		return nil, err
	}
	mgr.Recorder.Record(caller, "node.drain", m.Name, "undo", fmt.Sprint(req.Undo))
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
	return resp, nil
}

// Remove removes a member and revokes the tokens that it created. Under dual control, removing a voter needs
// approval. If the request has an ID that is not a member's, Remove revokes that ID.
func (mgr *Manager) Remove(ctx context.Context, caller api.Caller, req *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
	m, err := mgr.View.Member(req.Node)
	if err != nil {
		if id, bad := identity.ParseNodeID(req.Node); bad == nil {
			return mgr.revokeNonMember(ctx, caller, fsm.NodeID(id))
		}
		return nil, err
	}
	if m.ID == mgr.Self.ID {
		return nil, fault.New(fault.CodeLastVoter, "node %s is the leader; transfer leadership first with 'rpp-node cluster transfer'", m.Name)
	}
	if m.Role == fsm.RoleVoter {
		if err := mgr.Access.RequireApproval(ctx, caller, "remove voter %s (%s)", m.Name, m.ID); err != nil {
			return nil, err
		}
	}
	// Keep admitVoters from adding the voter to Raft again before its membership has ended.
	mgr.removals.add(m.ID)
	defer mgr.removals.remove(m.ID)
	if m.Role == fsm.RoleVoter {
		if err := mgr.Raft.Remove(ctx, m.ID.String()); err != nil && !errors.Is(err, raft.ErrNoServer) {
			return nil, err
		}
	}
	tokens, err := mgr.Access.RevokeTokensOf(ctx, caller, m.ID)
	if err != nil {
		return nil, err
	}
	if _, err := mgr.Commit.Propose(ctx, caller, &fsm.RemoveMember{NodeID: m.ID}); err != nil {
		return nil, err
	}
	mgr.Recorder.Record(caller, "node.remove", m.Name, "id", m.ID.String())
	return &rppv1.RemoveResponse{RevokedTokens: tokens}, nil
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

// removals is the set of nodes that this node is removing now.
type removals struct {
	mu  sync.Mutex
	all map[fsm.NodeID]int // calls in progress; guarded by mu
}

func (l *removals) add(id fsm.NodeID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all == nil {
		l.all = map[fsm.NodeID]int{}
	}
	l.all[id]++
}

func (l *removals) remove(id fsm.NodeID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all[id]--; l.all[id] == 0 {
		delete(l.all, id)
	}
}

func (l *removals) has(id fsm.NodeID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all[id] > 0
}

// revokeNonMember revokes the certificates of an ID that does not belong to a member.
func (mgr *Manager) revokeNonMember(ctx context.Context, caller api.Caller, id fsm.NodeID) (*rppv1.RemoveResponse, error) {
	if _, err := mgr.Commit.Propose(ctx, caller, &fsm.RevokeStranger{NodeID: id}); err != nil {
		return nil, err
	}
	mgr.Recorder.Record(caller, "node.remove", id.String(), "id", id.String(), "member", "false")
	return &rppv1.RemoveResponse{NotMember: true}, nil
}
