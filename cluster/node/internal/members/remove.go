package members

import (
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// Remove removes a member and revokes the tokens that it created. Under dual control, removing a voter needs
// approval. If the request has an ID that is not a member's, Remove revokes that ID.
// The removal of a voter waits until the other voters have its files.
func (mgr *Manager) Remove(ctx context.Context, caller api.Caller, req *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
	for {
		resp, err := mgr.tryRemove(ctx, caller, req)
		if req.NoWait || !fault.Is(err, fault.CodeFilesMissing) {
			return resp, err
		}
		pause := fault.Of(err).RetryAfter
		if deadline, ok := ctx.Deadline(); pause == 0 || ok && time.Until(deadline) < 2*pause {
			return nil, err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, err
		}
	}
}

func (mgr *Manager) tryRemove(ctx context.Context, caller api.Caller, req *rppv1.RemoveRequest) (*rppv1.RemoveResponse, error) {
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
		if mgr.voterLeaves.Swap(true) {
			return nil, fault.New(fault.CodeFilesMissing, "another voter is being removed").After(time.Second)
		}
		defer mgr.voterLeaves.Store(false)
		if err := mgr.permitVoterRemoval(ctx, caller, m, req.Force); err != nil {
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
	resp, err := mgr.endMembership(ctx, caller, m, req)
	if m.Role == fsm.RoleVoter && fault.Is(err, fault.CodeNoLeader) {
		return nil, fault.New(fault.CodeNoQuorum, "%s has lost its vote, but is still a member: %s", m.Name, fault.Of(err).Message)
	}
	return resp, err
}

// endMembership commits the removal of a member, and of the operator in a voter's data directory.
func (mgr *Manager) endMembership(ctx context.Context, caller api.Caller, m *fsm.Member, req *rppv1.RemoveRequest) (_ *rppv1.RemoveResponse, err error) {
	resp := &rppv1.RemoveResponse{}
	note := fsm.NewAuditNote("node.remove", m.Name, "id", m.ID.String())
	if req.Force {
		note = note.With("force", "true")
	}
	var remove fsm.Command = &fsm.RemoveMember{NodeID: m.ID}
	tokensOf := m.ID
	keepPoolTokens := false
	if operator := mgr.operatorOf(m); operator != nil {
		resp.Operator = operator.Name
		resp.OperatorKept = mgr.reasonToKeep(caller, m.ID, operator.ID)
		if req.KeepOperator {
			resp.OperatorKept = "you asked to keep that operator"
		}
		if resp.OperatorKept == "" {
			tokensOf = operator.ID      // A voter cannot create tokens.
			keepPoolTokens = !req.Force // A routine replacement must not stop an autoscaler.
			remove = &fsm.RemoveVoter{Voter: m.ID, Operator: operator.ID, KeepPoolTokens: keepPoolTokens}
			note = note.With("operator", operator.Name)
		}
	}
	if resp.RevokedTokens, err = mgr.Access.RevokeTokensOf(ctx, caller, tokensOf, keepPoolTokens); err != nil {
		return nil, err
	}
	_, err = mgr.Commit.Finish(ctx, caller, remove, note, resp)
	return resp, err
}

// permitVoterRemoval takes the census first, so that a removal that must wait does not use up its approval.
func (mgr *Manager) permitVoterRemoval(ctx context.Context, caller api.Caller, m *fsm.Member, force bool) error {
	if force {
		return mgr.Access.RequireApproval(ctx, caller, "remove voter %s (%s), even if files are lost", m.Name, m.ID)
	}
	if err := mgr.Census.MayLeave(ctx, m); err != nil {
		return err
	}
	return mgr.Access.RequireApproval(ctx, caller, "remove voter %s (%s)", m.Name, m.ID)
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
	resp := &rppv1.RemoveResponse{NotMember: true}
	note := fsm.NewAuditNote("node.remove", id.String(), "id", id.String(), "member", "false")
	if _, err := mgr.Commit.Finish(ctx, caller, &fsm.RevokeStranger{NodeID: id}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}
