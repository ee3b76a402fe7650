package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/gossip"
)

func (c clusterService) Finalise(ctx context.Context, caller api.Caller, req *rppv1.FinaliseRequest) (*rppv1.FinaliseResponse, error) {
	n := c.n
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	var former, readable uint32
	n.machine.View(func(s *fsm.State) { former, readable = s.CommandVersion(), s.Announced() })
	// A later leader may know more than this one: it is then its release that finalises.
	next := max(former, min(readable, fsm.CommandVersion))
	if next > former {
		if err := n.leavesBehind(next); err != nil && !req.Force {
			return nil, err
		}
		if err := n.approved(ctx, caller, "finalise version %d of the log (force: %t)", next, req.Force); err != nil {
			return nil, err
		}
		if _, err := n.propose(ctx, caller, &fsm.Finalise{Version: next}); err != nil {
			return nil, err
		}
		n.record(caller, "cluster.finalise", fmt.Sprint(next), "former", fmt.Sprint(former))
	}
	return &rppv1.FinaliseResponse{LogVersion: next, Former: former}, nil
}

// leavesBehind refuses a version that would leave workers without most of the work: they lack
// the circuits that new jobs are for from then on. Workers that are gone do not count.
func (n *Node) leavesBehind(version uint32) error {
	var old []string
	n.machine.View(func(s *fsm.State) { old = s.Behind(version) })
	said := n.reports.fresh(n.cfg.Now())
	for _, m := range n.workerMembers() {
		r, reported := said[m.ID]
		alive, _ := n.gossip.Alive(gossip.ID(m.ID))
		g, heard := n.gossip.Member(gossip.ID(m.ID))
		switch {
		case n.gone(m) && !alive:
			old = slices.DeleteFunc(old, func(name string) bool { return name == m.Name })
		case slices.Contains(old, m.Name):
		// The state may not know yet that the worker went back to an earlier release.
		case reported && r.version < version, !reported && heard && alive && uint32(g.Meta.Command) < version:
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
	err := fault.New(fault.CodeNotFinalised, "%s: of a release that can't read version %d of the log, by the latest word", names, version)
	err.Remedy = "upgrade or remove them, or finalise with --force: then they get only jobs whose circuits they have"
	return err
}

// shownMembers is how many members a message names.
const shownMembers = 10

// finaliseFounding puts this release's version of the log in force in a cluster that has no
// member yet: no voter of an earlier release can be in it. False if that must be tried again.
func (n *Node) finaliseFounding(ctx context.Context) bool {
	members := 0
	n.machine.View(func(s *fsm.State) { members = len(s.Members()) })
	return members > 0 || n.try(ctx, &fsm.Finalise{Version: fsm.CommandVersion}) != nil
}

// founded is asked before somebody else becomes a member: a cluster that has members, and no
// version in force, is taken for one of an earlier release.
func (n *Node) founded(ctx context.Context) error {
	if !n.finaliseFounding(ctx) {
		return fault.New(fault.CodeStarting, "the cluster is being founded").After(time.Second)
	}
	return nil
}
