package members

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/state/fsm"
)

// Finalise raises the log version to the highest version that all voters support.
func (mgr *Manager) Finalise(ctx context.Context, caller api.Caller, req *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error) {
	if err := mgr.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	var former, readable uint32
	mgr.Machine.View(func(s *fsm.State) { former, readable = s.LogVersion(), s.MinVoterVersion() })
	// The other voters may support a higher version than this leader. A later leader then finalises that version.
	next := max(former, min(readable, fsm.CommandVersion))
	if next > former {
		if err := mgr.LeavesBehind(next); err != nil && !req.Force {
			return nil, err
		}
		if err := mgr.Access.RequireApproval(ctx, caller, "finalise version %d of the log (force: %t)", next, req.Force); err != nil {
			return nil, err
		}
		note := fsm.NewAuditNote("cluster.finalise", fmt.Sprint(next), "former", fmt.Sprint(former))
		if _, err := mgr.Commit.Finish(ctx, caller, &fsm.Finalise{Version: next}, note, nil); err != nil {
			return nil, err
		}
		// The new version may store more settings, and a backup that follows at once must have them.
		if err := mgr.Policy.Apply(ctx); err != nil {
			mgr.Self.Log.Debug("the cluster settings will be committed later", "error", err)
		}
	}
	return &rppv1.FinaliseResponse{LogVersion: next, Former: former}, nil
}

// LeavesBehind returns an error if finalising version would exclude some workers from most jobs, because they lack
// the circuits that new jobs then use. Workers that are gone are ignored.
func (mgr *Manager) LeavesBehind(version uint32) error {
	var old []string
	mgr.Machine.View(func(s *fsm.State) { old = s.NonVotersBelow(version) })
	said := mgr.Reports.Fresh(mgr.Self.Now())
	for _, m := range mgr.View.Workers() {
		r, reported := said[m.ID]
		alive, _ := mgr.Gossip.Alive(gossip.ID(m.ID))
		g, heard := mgr.Gossip.Member(gossip.ID(m.ID))
		switch {
		case mgr.Gone(m) && !alive:
			old = slices.DeleteFunc(old, func(name string) bool { return name == m.Name })
		case slices.Contains(old, m.Name):
		// The replicated state may not show yet that the worker was downgraded.
		case reported && r.LogVersion < version, !reported && heard && alive && uint32(g.Meta.Command) < version:
			old = append(old, m.Name)
		}
	}
	if len(old) == 0 {
		return nil
	}
	names := strings.Join(old[:min(len(old), shownMembers)], ", ")
	if more := len(old) - shownMembers; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	err := fault.New(fault.CodeNotFinalised, "%s: last seen running a release that cannot read log version %d", names, version)
	err.Remedy = "upgrade or remove these nodes, or finalise with --force, after which they get only jobs whose circuits they support"
	return err
}

// shownMembers is the maximum number of members that one message names.
const shownMembers = 10
