package members

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

func (mgr *Manager) TransferLeadership(ctx context.Context, caller api.Caller, req *rppv1.TransferLeadershipRequest) (*rppv1.TransferLeadershipResponse, error) {
	id := ""
	if req.Node != "" {
		m, err := mgr.View.Member(req.Node)
		if err != nil {
			return nil, err
		}
		if m.Role != fsm.RoleVoter {
			return nil, fault.New(fault.CodeNoMember, "node %s is a %s, not a voter", m.Name, m.Role)
		}
		id = m.ID.String()
	}
	if err := mgr.Raft.TransferLeadership(ctx, id); err != nil {
		return nil, err
	}
	mgr.Recorder.Record(caller, "leadership.transfer", req.Node)
	return &rppv1.TransferLeadershipResponse{Leader: mgr.View.NameOf(mgr.successor(ctx))}, nil
}

// successor waits until another node is known to lead, and says which; empty if that takes
// too long.
func (mgr *Manager) successor(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	for {
		if id, _ := mgr.Raft.Leader(); id != "" && id != mgr.Self.ID.String() {
			return id
		}
		select {
		case <-ctx.Done():
			return ""
		case <-time.After(successorPause):
		}
	}
}

// handOverTimeout is how long a leader that stops tries to have another voter lead.
const handOverTimeout = 3 * time.Second

// HandOver has another voter lead before this node goes. Left to themselves, the others would
// wait until its heartbeats have been missing for a while, and release nothing meanwhile.
func (mgr *Manager) HandOver() {
	if mgr.Raft == nil || mgr.Raft.State() != raft.Leader || len(mgr.Commit.Voters()) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverTimeout)
	defer cancel()
	if err := mgr.Raft.TransferLeadership(ctx, ""); err != nil {
		mgr.Self.Log.Info("no other voter takes the lead over", "error", err)
		return
	}
	// Then workers and clients that still ask here are told whom to ask.
	mgr.Self.Log.Info("another voter leads before this one stops", "leader", mgr.View.NameOf(mgr.successor(ctx)))
}
