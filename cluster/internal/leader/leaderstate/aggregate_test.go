package leaderstate

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

// nodeCells is so large that any other job would be split.
const nodeCells = 40e6

// aggregating is a rig with a live aggregation of that many unfinished leaves. The tree has all lifts, and
// then joins them from left to right. The term has been asked to plan it.
func aggregating(t *testing.T, leaves int) (*rig, *fsm.AggregationLayout, *Tree) {
	r := newRig(t)
	for _, v := range r.voters {
		r.commit(&fsm.AnnounceVersion{NodeID: v, CommandVersion: fsm.AggregatesVersion})
	}
	r.commit(&fsm.Finalise{Version: fsm.AggregatesVersion})
	l, tree := &fsm.AggregationLayout{Tenant: "t", Class: 2}, &Tree{}
	var ids []spec.ID
	add := func(kind fsm.NodeKind, children ...uint16) uint16 {
		sp := spec.NewNode(0, kind.String(), make([]byte, 32))
		for _, place := range children {
			sp.Children = append(sp.Children, ids[place])
		}
		ids, tree.Root = append(ids, sp.ID()), fsm.JobID(sp.ID())
		tree.Nodes = append(tree.Nodes, TreeNode{
			TreeNode:  fsm.TreeNode{Kind: kind, Children: children},
			Statement: fsm.Statement{Spec: sp.Encode(), VariantID: fsm.VariantID{Family: sp.Family, Variant: sp.Variant, Profile: sp.Profile, Hash: sp.Hash}},
			Demand:    fsm.Demand{Class: l.Class, Cells: nodeCells, MemoryBytes: 1},
		})
		return uint16(len(ids) - 1)
	}
	for i := range leaves {
		id := r.submit(fmt.Sprint("leaf ", i))
		ids, l.Inputs = append(ids, spec.ID(id)), append(l.Inputs, fsm.Input{Job: id})
	}
	for i := range leaves {
		add(fsm.LiftNode, uint16(i))
	}
	for i, left := 1, uint16(leaves); i < leaves; i++ {
		left = add(fsm.JoinNode, left, uint16(leaves+i))
	}
	tree.Fill(l)
	r.commit(&fsm.SubmitAggregation{AggregationLayout: *l})
	return r, l, tree
}

func (r *rig) plan(tree *Tree) {
	r.t.Helper()
	r.AggregationPlanned(one(r.t, take[PlanAggregation](r)), tree, nil)
}

// proved releases a job without a worker.
func (r *rig) proved(id fsm.JobID) {
	r.t.Helper()
	c := &fsm.ReleaseJob{Job: id, ProofDigest: fsm.Digest(id)}
	for _, name := range []string{"v0", "v1"} {
		c.Receipts = append(c.Receipts, fsm.SignReceipt(keyOf(name), idOf(name), majority.Claim("c", r.replicatedJob(id), c.ProofDigest, "build")))
	}
	r.commit(c)
}

// settle commits all proposals, and returns the jobs of the nodes among them.
func (r *rig) settle() (nodes []fsm.JobID) {
	for _, p := range take[Propose](r) {
		if c, ok := p.Command.(*fsm.SubmitNode); ok {
			nodes = append(nodes, fsm.JobIDOf(c.Spec))
		}
		r.ProposeDone(p, r.apply(p.Command))
	}
	return nodes
}

func (r *rig) wantAggregation(l *fsm.AggregationLayout, state fsm.JobState, code fault.Code) {
	r.t.Helper()
	if a, _ := r.state.Aggregation(l.ID()); a.State != state || a.Code != code {
		r.t.Errorf("the aggregation is %s with %q (%s), want %s with %q", a.State, a.Code, a.Reason, state, code)
	}
}

func (r *rig) wantAhead(nodes uint64) {
	r.t.Helper()
	r.settle()
	if list := told[scheduler.WorkAhead](r); len(list) == 0 || list[len(list)-1].Cells != nodes*nodeCells {
		r.t.Errorf("the scheduler is told %+v, want the cells of %d nodes", list, nodes)
	}
}

func (r *rig) joinWithSet(name string, set fsm.Digest) *Session {
	h := hello(name)
	h.AggregateSet = set[:]
	return r.open(name, name, h)
}

func TestNewLeaderContinuesAnAggregation(t *testing.T) {
	r, l, tree := aggregating(t, 2)
	accepted := r.clock
	r.plan(tree)
	none(t, r.settle())
	r.wantAhead(3)

	r.wait(time.Minute)
	r.proved(l.Inputs[1].Job)
	told[scheduler.JobAccepted](r)
	right := one(t, r.settle())
	if job := one(t, told[scheduler.JobAccepted](r)).Job; !job.OrderedAt.Equal(accepted) || job.RateKey != "aggregate/lift" || job.Class != 2 {
		t.Errorf("the scheduler is told %+v", job)
	}
	r.wantAhead(2)
	r.proved(right)
	r.proved(l.Inputs[0].Job)
	proposal[*fsm.SubmitNode](r) // it is lost with its term

	r.elect()
	r.plan(tree)
	r.proved(one(t, r.settle()))
	r.proved(one(t, r.settle()))
	r.wantAggregation(l, fsm.Released, "")
	if r.wantAhead(0); len(r.aggregations) != 0 {
		t.Errorf("the term keeps %v", r.aggregations)
	}
}

func TestLiveNodesAreBounded(t *testing.T) {
	r, l, tree := aggregating(t, liveNodesMax+2)
	for _, in := range l.Inputs {
		r.proved(in.Job)
	}
	r.plan(tree)
	nodes := append(r.settle(), r.settle()...)
	if len(nodes) != liveNodesMax {
		t.Fatalf("%d nodes were submitted", len(nodes))
	}
	r.proved(nodes[0])
	one(t, r.settle())
}

func TestFrozenFamilyPausesAnAggregation(t *testing.T) {
	r, l, tree := aggregating(t, 1)
	r.plan(tree)
	r.proved(l.Inputs[0].Job)
	c, p := proposal[*fsm.SubmitNode](r)
	r.commit(&fsm.FreezeFamily{Family: variant.Family})
	r.ProposeDone(p, r.apply(c))
	none(t, r.settle())
	r.wantAhead(0)
	r.commit(&fsm.UnfreezeFamily{Family: variant.Family})
	one(t, r.settle())
}

func TestAggregationThatTheLeaderCannotContinue(t *testing.T) {
	for name, c := range map[string]struct {
		do   func(*rig, *fsm.AggregationLayout, *Tree)
		want fault.Code
	}{
		"another set": {func(r *rig, _ *fsm.AggregationLayout, _ *Tree) { r.cfg.AggregateSet[0]++ }, fault.CodeAggregateSet},
		"another tree": {func(r *rig, _ *fsm.AggregationLayout, tree *Tree) {
			r.plan(&Tree{Nodes: tree.Nodes})
		}, fault.CodeAggregateSet},
		"no plan": {func(r *rig, _ *fsm.AggregationLayout, _ *Tree) {
			r.AggregationPlanned(one(r.t, take[PlanAggregation](r)), nil, fault.New(fault.CodeAggregateInput, "input 1"))
		}, fault.CodeAggregateInput},
		"a quarantined node": {func(r *rig, l *fsm.AggregationLayout, tree *Tree) {
			r.commit(&fsm.QuarantineSpec{Tenant: "t", Spec: fsm.Digest(tree.Root)})
			r.proved(l.Inputs[0].Job)
			r.plan(tree)
			r.settle()
		}, fault.CodeQuarantined},
	} {
		t.Run(name, func(t *testing.T) {
			r, l, tree := aggregating(t, 1)
			c.do(r, l, tree)
			none(t, r.settle())
			r.wantAggregation(l, fsm.Failed, c.want)
		})
	}
}

func TestNodeGoesWholeToAWorkerWithTheSet(t *testing.T) {
	r, l, tree := aggregating(t, 1)
	r.proved(l.Inputs[0].Job)
	r.plan(tree)
	old := hello("c")
	old.CommandVersion = fsm.PeerVersionMin | scheduler.LevelAggregates
	others := []*Session{r.open("c", "c", old), r.joinWithSet("b", fsm.Digest{1})}
	wantCode(t, "admission", r.AdmitAggregation(l, tree), fault.CodeNoDevice)
	a := r.joinWithSet("a", fsm.Digest{})
	if err := r.AdmitAggregation(l, tree); err != nil {
		t.Error(err)
	}
	told[scheduler.JobAccepted](r)
	one(t, r.settle())
	if job := one(t, told[scheduler.JobAccepted](r)).Job; job.SplitProfile.Blocks != 0 || r.granted(a).Crew != nil {
		t.Errorf("the node can be split: %+v", job)
	}
	for _, s := range others {
		none(t, sent(r, s, grants))
	}
}

func TestRefusedChildBlamesNobody(t *testing.T) {
	r, l, tree := aggregating(t, 1)
	r.proved(l.Inputs[0].Job)
	r.plan(tree)
	a := r.joinWithSet("a", fsm.Digest{})
	one(t, r.settle())
	b := r.joinWithSet("b", fsm.Digest{})
	for _, s := range []*Session{a, b} {
		r.hand(s, ending(r.granted(s), internalv1.Outcome_OUTCOME_INVALID_WITNESS))
	}
	r.settle()
	r.wantAggregation(l, fsm.Failed, fault.CodeVerifiersDisagree)
	r.wantObserved("refused child", 1)
	r.wantObserved("refused witness", 0)
	none(t, r.state.Quarantine())
}

// The state machine does not import the prover, so it has its own constant.
func TestStateAndSpecAgreeOnTheAggregateFamily(t *testing.T) {
	if fsm.AggregateFamily != spec.Aggregate {
		t.Errorf("the state machine has %q, but specs have %q", fsm.AggregateFamily, spec.Aggregate)
	}
}
