package members

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/leader/succession"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

// TransferLeadership makes the requested voter the leader, or the best other voter if the request names none.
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
	// A transfer is not a log command. The log only names the leader that began it, which a later attempt compares.
	if _, err := mgr.Commit.Step(ctx, caller, nil, fsm.AuditNote{}); err != nil {
		return nil, err
	}
	first := mgr.Commit.Outcome(caller).FirstLeader
	hasMoved := first != fsm.NodeID{} && first != mgr.Self.ID
	if id == mgr.Self.ID.String() || id == "" && hasMoved {
		return &rppv1.TransferLeadershipResponse{Leader: mgr.Self.Name}, nil
	}
	id, err := mgr.chooseSuccessor(ctx, id, req.Force)
	if err != nil {
		return nil, err
	}
	mgr.Leader.FlushUsage(ctx)
	// Raft continues a transfer when the caller leaves, so the audit record must not depend on the caller.
	transfer, cancel := context.WithTimeout(mgr.Tasks.Context(), stretch.Timeout(applyTimeout))
	defer cancel()
	if err := mgr.Raft.TransferLeadership(transfer, id); err != nil {
		return nil, err
	}
	mgr.Recorder.Record(caller, "leadership.transfer", req.Node)
	return &rppv1.TransferLeadershipResponse{Leader: mgr.View.NameOf(mgr.successor(ctx))}, nil
}

// chooseSuccessor returns the ID for a transfer to a voter, or to the best voter if id is empty. It refuses a voter that
// cannot serve, unless force is set. Raft refuses a voter that has no vote or does not answer.
func (mgr *Manager) chooseSuccessor(ctx context.Context, id string, force bool) (string, error) {
	// A voter that has just been repaired, or has just met this leader, gets the time for its next report.
	ctx, cancel := context.WithTimeout(ctx, reporting.Interval+statusTimeout)
	defer cancel()
	for {
		ranked := mgr.Leadership.Successors()
		i := slices.IndexFunc(ranked, func(v succession.Voter) bool { return id == "" || v.ID == id })
		if i < 0 || !ranked[i].Heard {
			return id, nil
		}
		v := ranked[i]
		switch expired := ctx.Err() != nil; {
		case force, v.Confirmed(), expired && v.Obstacle == nil:
			return v.ID, nil
		case expired && id == "":
			return "", fault.New(fault.CodeCannotLead, "no other voter could accept jobs as the leader; %s: %s", v.Name, v.Obstacle.Reason)
		case expired:
			return "", fault.New(fault.CodeCannotLead, "%s could not accept jobs as the leader: %s", v.Name, v.Obstacle.Reason)
		}
		select {
		case <-ctx.Done():
		case <-time.After(reportPause):
		}
	}
}

// successor waits until another node is the leader and returns its ID. It returns "" after a timeout.
func (mgr *Manager) successor(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(statusTimeout))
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

// handOverTimeout is how long a leader that is shutting down tries to transfer leadership.
const handOverTimeout = 3 * time.Second

// HandOver transfers leadership to another voter before this node shuts down. Otherwise the other voters would
// wait for the heartbeat timeout, and the cluster would release no proofs during that time.
func (mgr *Manager) HandOver() {
	if mgr.Raft == nil || mgr.Raft.State() != raft.Leader {
		return
	}
	mgr.Leader.FlushUsage(context.Background())
	if len(mgr.Commit.Voters()) < 2 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverTimeout)
	defer cancel()
	// Some voter must lead, so the best voter takes over even if it cannot serve.
	id := ""
	if ranked := mgr.Leadership.Successors(); len(ranked) > 0 && ranked[0].Prompt {
		id = ranked[0].ID
	}
	if err := mgr.Raft.TransferLeadership(ctx, id); err != nil {
		mgr.Self.Log.Info("failed to transfer leadership before shutdown", "error", err)
		return
	}
	// Wait for the new leader, so that workers and clients that still call this node are redirected to it.
	mgr.Self.Log.Info("transferred leadership before shutdown", "leader", mgr.View.NameOf(mgr.successor(ctx)))
}
