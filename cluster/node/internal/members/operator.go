package members

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

// updateOperators records which operator has its key in each voter's data directory.
func (mgr *Manager) updateOperators(ctx context.Context, now time.Time) {
	reports := mgr.Reports.Fresh(now)
	reports[mgr.Self.ID] = reporting.Report{At: now, Operator: mgr.Self.Operator()}
	for id, r := range reports {
		if len(r.Operator) != len(fsm.NodeID{}) {
			continue
		}
		voter := mgr.member(id)
		if voter == nil || voter.Role != fsm.RoleVoter || voter.Operator == fsm.NodeID(r.Operator) {
			continue
		}
		if recorded := mgr.member(voter.Operator); recorded != nil && r.At.Sub(time.UnixMilli(recorded.JoinedMS)) < reporting.Interval {
			continue // The report may be older than that operator.
		}
		mgr.Commit.Try(ctx, &fsm.SetOperator{Voter: id, Operator: fsm.NodeID(r.Operator)})
	}
}

func (mgr *Manager) member(id fsm.NodeID) (m *fsm.Member) {
	mgr.Machine.View(func(s *fsm.State) { m, _ = s.Member(id) })
	return m
}

// operatorOf returns the operator whose key is in a voter's data directory, or nil.
func (mgr *Manager) operatorOf(voter *fsm.Member) *fsm.Member {
	id := voter.Operator
	if reported := mgr.Reports.Fresh(mgr.Self.Now())[voter.ID].Operator; id == (fsm.NodeID{}) && len(reported) == len(id) {
		id = fsm.NodeID(reported)
	}
	if m := mgr.member(id); voter.Role == fsm.RoleVoter && m != nil && m.Role == fsm.RoleOperator {
		return m
	}
	return nil
}

// reasonToKeep says why the removal of a voter must not remove its operator, or returns "".
func (mgr *Manager) reasonToKeep(caller api.Caller, voter, operator fsm.NodeID) (reason string) {
	mgr.Machine.View(func(s *fsm.State) {
		switch {
		case s.LogVersion() < fsm.IssuerVersion:
			reason = "the upgrade is not finalised"
		case operator == fsm.NodeID(caller.ID):
			reason = "you called as that operator"
		case slices.Contains(s.DualControl().Approvers, operator):
			reason = "that operator is an approver"
		case slices.ContainsFunc(s.Members(), func(m *fsm.Member) bool { return m.ID != voter && m.Operator == operator }):
			reason = "another voter has the same operator"
		}
	})
	return reason
}
