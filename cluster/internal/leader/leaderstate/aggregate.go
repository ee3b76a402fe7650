package leaderstate

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/scheduler"
)

// An aggregation combines the proofs of several input jobs into one proof, by a tree of recursive proofs. Each node of
// the tree is a job, which the leader submits once the node's children are released (proved and verified by the
// voters).
//
//	beginAggregation -> effect PlanAggregation -> AggregationPlanned -> submitReadyNodes (repeated)
//
// Changes of the replicated state only mark an aggregation as dirty. Term.Effects then calls advanceAggregations, which
// takes the next step for each dirty aggregation.

// aggregation is the leader's state for a live aggregation. Progress is kept only in the replicated state, so a new
// leader can continue after it has planned the tree again.
type aggregation struct {
	id           fsm.AggregationID
	acceptIndex  uint64             // the log index of its acceptance; distinguishes submissions with the same ID
	tree         *Tree              // nil while it is being planned, and after its failure has been proposed
	jobs         map[fsm.JobID]bool // all inputs and nodes of the tree
	proposing    map[uint32]bool    // the indices of the nodes whose SubmitNode command is unanswered
	pendingCells uint64             // the unsubmitted nodes' work in trace cells, as last reported to the scheduler
}

// isLiveIn reports whether the replicated record a, which may be nil, is live and belongs to the same submission as g.
func (g *aggregation) isLiveIn(a *fsm.Aggregation) bool {
	return a != nil && a.IsLive() && a.AcceptIndex == g.acceptIndex
}

// AdmitAggregation returns nil if an aggregation may be proposed now. The check uses the node that needs the most
// memory, with its plans (the ways in which a device can prove it). The nodes do not pass admission control again when
// they are submitted.
func (t *Term) AdmitAggregation(l *fsm.AggregationLayout, tree *Tree) error {
	if len(tree.Nodes) == 0 {
		return nil
	}
	// joinRateKey selects the measured proving speed that is assumed for the nodes. Level is the software level that a
	// worker needs for them.
	request := scheduler.AdmissionRequest{Tenant: l.Tenant, RateKey: joinRateKey, Class: scheduler.Class(l.Class), Level: t.variantLevel(tree.Nodes[0].VariantID)}
	for _, n := range tree.Nodes {
		t.cachePlans(&fsm.Job{Statement: n.Statement}, n.Plans)
		if n.MemoryBytes > request.MemoryBytes {
			request.MemoryBytes, request.Plans = n.MemoryBytes, n.Plans
		}
	}
	return admissionError(t.scheduler.CheckAdmission(t.cfg.Now(), request))
}

// syncAggregations marks every aggregation in the replicated state or in the term as dirty, so that advanceAggregations
// catches up with any missed change.
func (t *Term) syncAggregations() {
	t.cfg.State.View(func(s *fsm.State) {
		for _, a := range s.LiveAggregations() {
			t.dirtyAggregations[a.ID] = true
		}
	})
	for id := range t.aggregations {
		t.dirtyAggregations[id] = true
	}
}

// markAggregationsDirty marks the aggregations that contain a changed job, because the job's parent may be ready.
func (t *Term) markAggregationsDirty(job fsm.JobID) {
	for id, g := range t.aggregations {
		if g.jobs[job] {
			t.dirtyAggregations[id] = true
		}
	}
}

// advanceAggregations takes the next step for each dirty aggregation. It drops an aggregation that has ended, begins a
// new aggregation, or submits the ready nodes of a planned aggregation.
func (t *Term) advanceAggregations() {
	if len(t.dirtyAggregations) == 0 {
		return
	}
	dirty := slices.SortedFunc(maps.Keys(t.dirtyAggregations), func(a, b fsm.AggregationID) int { return bytes.Compare(a[:], b[:]) })
	clear(t.dirtyAggregations)
	for _, id := range dirty {
		var a *fsm.Aggregation
		t.cfg.State.View(func(s *fsm.State) { a, _ = s.Aggregation(id) })
		g := t.aggregations[id]
		if g != nil && !g.isLiveIn(a) {
			delete(t.aggregations, id)
			t.step(scheduler.WorkAhead{ID: id}) // zero cells clear the aggregation's backlog in the scheduler
			g = nil
		}
		if g == nil {
			t.beginAggregation(id)
		} else if g.tree != nil {
			t.submitReadyNodes(g)
		}
	}
}

// beginAggregation requests the tree of an aggregation, if the aggregation is live. It fails an aggregation that needs
// another set of recursion programs and circuit keys (Layout.Set) than this leader has.
func (t *Term) beginAggregation(id fsm.AggregationID) {
	var p PlanAggregation
	t.cfg.State.View(func(s *fsm.State) {
		if a, ok := s.Aggregation(id); ok && a.IsLive() {
			p = PlanAggregation{
				Layout: &a.AggregationLayout,
				Specs:  s.InputSpecs(&a.AggregationLayout),
				of:     &aggregation{id: id, acceptIndex: a.AcceptIndex, proposing: map[uint32]bool{}},
			}
		}
	})
	if p.of == nil {
		return
	}
	t.aggregations[id] = p.of
	if p.Layout.Set != t.cfg.AggregateSet {
		t.failAggregation(p.of, fault.New(fault.CodeAggregateSet, "the aggregation uses set %s, but leader %s has set %s", p.Layout.Set, t.cfg.Name, t.cfg.AggregateSet))
		return
	}
	t.emit(p)
}

// AggregationPlanned handles the result of a PlanAggregation effect.
func (t *Term) AggregationPlanned(p PlanAggregation, tree *Tree, err error) {
	g := p.of
	switch {
	case t.aggregations[g.id] != g: // The aggregation ended while it was being planned.
	case err != nil:
		t.failAggregation(g, fault.Of(err))
	case tree.Root != p.Layout.Root || len(tree.Nodes) != len(p.Layout.Nodes):
		t.failAggregation(g, fault.New(fault.CodeAggregateSet, "leader %s plans another tree than the leader that accepted the aggregation", t.cfg.Name))
	default:
		g.tree, g.jobs = tree, map[fsm.JobID]bool{}
		t.dirtyAggregations[g.id] = true
		for _, in := range p.Layout.Inputs {
			g.jobs[in.Job] = true
		}
		for _, n := range tree.Nodes {
			g.jobs[fsm.JobIDOf(n.Spec)] = true
		}
	}
}

// submitReadyNodes proposes the nodes whose children are released, from left to right, as long as the aggregation has
// fewer than liveNodesMax live nodes. It also reports the cells of the unsubmitted nodes to the scheduler, which counts
// them as the tenant's backlog.
func (t *Term) submitReadyNodes(g *aggregation) {
	var ready []uint32
	work := scheduler.WorkAhead{ID: g.id, RateKey: joinRateKey}
	t.cfg.State.View(func(s *fsm.State) {
		a, ok := s.Aggregation(g.id)
		if !ok || !g.isLiveIn(a) || s.CheckAggregationRunnable(a) != nil {
			return
		}
		work.Tenant, work.Class = a.Tenant, scheduler.Class(a.Class)
		nodesAllowed := liveNodesMax - s.Progress(a).NodesLive - len(g.proposing)
		for i, job := range a.Jobs {
			if job == (fsm.JobID{}) { // node i has not been submitted
				work.Cells += g.tree.Nodes[i].Cells
			}
			if len(ready) < nodesAllowed && !g.proposing[uint32(i)] && s.IsNodeReady(a, i) {
				ready = append(ready, uint32(i))
			}
		}
	})
	for _, i := range ready {
		g.proposing[i] = true
		n := &g.tree.Nodes[i]
		t.propose(&fsm.SubmitNode{Aggregation: g.id, AcceptIndex: g.acceptIndex, Node: i, Statement: n.Statement, Demand: n.Demand})
	}
	if work.Cells != g.pendingCells {
		g.pendingCells = work.Cells
		t.step(work)
	}
}

// nodeProposalDone handles the state machine's answer to a SubmitNode command. refusal is nil if the node was accepted.
// A refusal fails the aggregation, unless the aggregation has already ended, or an operator has frozen (suspended) a
// circuit family that it needs.
func (t *Term) nodeProposalDone(c *fsm.SubmitNode, refusal *fault.Error) {
	g := t.aggregations[c.Aggregation]
	if g == nil || g.acceptIndex != c.AcceptIndex || g.tree == nil {
		return
	}
	delete(g.proposing, c.Node)
	t.dirtyAggregations[g.id] = true
	// CodeFinal means that the aggregation has ended.
	if refusal != nil && refusal.Code != fault.CodeFrozen && refusal.Code != fault.CodeFinal {
		t.failAggregation(g, fault.New(refusal.Code, "node %d was refused: %s", c.Node+1, refusal.Message))
	}
}

// failAggregation stops the submission of nodes, and proposes the aggregation's failure.
func (t *Term) failAggregation(g *aggregation, why *fault.Error) {
	g.tree = nil
	t.cfg.Log.Warn("aggregation failed", "aggregation", g.id, "error", why)
	t.propose(&fsm.FailAggregation{ID: g.id, AcceptIndex: g.acceptIndex, Code: why.Code, Reason: fsm.TruncateReason(why.Message)})
}

// orderedAt returns the acceptance time of the oldest live aggregation of which j is a node. The scheduler uses that
// time to order the job in the queue. The result is zero for any other job.
func (t *Term) orderedAt(j *fsm.Job) (at time.Time) {
	if jobspec.KindOfJob(&j.Statement).Witness != jobspec.FromChildren {
		return at
	}
	t.cfg.State.View(func(s *fsm.State) {
		live := s.LiveAggregations()
		if i := slices.IndexFunc(live, func(a *fsm.Aggregation) bool { return slices.Contains(a.Jobs, j.ID) }); i >= 0 {
			at = time.UnixMilli(live[i].AcceptedMS)
		}
	})
	return at
}
