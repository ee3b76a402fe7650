package sim

import (
	"bytes"
	"maps"
	"slices"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// aggregatesSeen is what the oracle knows of aggregations. It follows from commands and events, not from
// the state's own pins.
type aggregatesSeen struct {
	acknowledged []fsm.AggregationID
	forgotten    map[fsm.AggregationID]bool
	live         map[fsm.AggregationID]*liveAggregation
	histories    []fsm.History // after the newest entry
}

type liveAggregation struct {
	term uint64      // in which it was accepted
	jobs []fsm.JobID // its inputs, and the nodes that were submitted
}

// ordered notes the answer to an order, and reports whether the client tries again.
func (o *oracle) ordered(q *order, r fsm.Result, err error) (again bool) {
	if err == nil {
		o.aggregates.acknowledged = append(o.aggregates.acknowledged, r.Aggregation.ID)
		return false
	}
	f := fault.Of(err)
	if f.Code == fault.CodeHistoryBusy {
		o.w.hit(seenHistoryBusy)
	}
	again = f.Kind == fault.Unavailable || f.Kind == fault.Exhausted || f.Code == fault.CodeHistoryBusy || f.Code == fault.CodeFrozen
	if !again && q.neverGivesUp && f.Code != fault.CodeNoJob { // an input may have been forgotten before the order arrived
		o.w.violate("an aggregation after the faults is refused: %v", err)
	}
	return again
}

// checkAggregates looks at a command of a term before the oracle has noted what the command released.
func (o *oracle) checkAggregates(v *voter, term uint64, c fsm.Command, r fsm.Result) {
	w, seen := o.w, &o.aggregates
	switch c := c.(type) {
	case *fsm.SubmitAggregation:
		if r.Err == nil && len(r.Events) > 0 {
			a := &liveAggregation{term: term}
			for _, in := range c.Inputs {
				a.jobs = append(a.jobs, in.Job)
			}
			seen.live[c.ID()] = a
		} else if r.Err == nil && c.History != "" && r.Aggregation.State == fsm.Released {
			w.hit(seenRepeatedAppend)
		}
	case *fsm.SubmitNode:
		o.submittedNode(term, c, r)
	}
	for _, e := range r.Events {
		switch {
		case e.Kind == fsm.AggregationChanged && e.State != fsm.Accepted:
			o.aggregationEnded(v.state, e.Aggregation)
		case e.Kind == fsm.AggregationForgotten:
			seen.forgotten[e.Aggregation] = true
		case e.Kind == fsm.JobForgotten:
			w.hit(seenJobForgotten)
			o.forgotten[e.Job] = true
			delete(o.first, e.Job)
		}
	}
	o.checkHeads(v.state, c)
	o.checkNeeded(v.state, c)
}

// submittedNode checks that a node is not proposed before its children are released.
func (o *oracle) submittedNode(term uint64, c *fsm.SubmitNode, r fsm.Result) {
	w := o.w
	id := fsm.JobIDOf(c.Spec)
	a := o.aggregates.live[c.Aggregation]
	if a == nil || fault.Is(r.Err, fault.CodeFinal) {
		return
	}
	for _, child := range w.spec(id).children {
		if _, released := o.first[child.id]; !released {
			w.violate("node %x is submitted before its child %x is released", id[:4], child.id[:4])
		}
	}
	if len(r.Events) == 0 {
		return
	}
	a.jobs = append(a.jobs, id)
	if a.term != term {
		w.hit(seenAggregationInherited)
	}
	if _, released := o.first[id]; released {
		w.hit(seenNodeReused)
	}
}

// aggregationEnded checks that a released aggregation has a released root over exactly its inputs.
func (o *oracle) aggregationEnded(s *fsm.State, id fsm.AggregationID) {
	w := o.w
	delete(o.aggregates.live, id)
	a, _ := s.Aggregation(id)
	switch {
	case a.State != fsm.Released && a.Tenant == "probe":
		w.violate("aggregation %x was asked for after the faults, and is %s: %s", id[:4], a.State, a.Reason)
	case a.Code == fault.CodeVerifiersDisagree:
		w.hit(seenDisagreement)
	case a.State != fsm.Released:
		w.hit(seenAggregationFailed)
	default:
		w.hit(seenAggregationReleased)
		var want []fsm.JobID
		for _, in := range a.Inputs {
			want = append(want, w.spec(in.Job).leaves()...)
		}
		if root, ok := s.Job(a.Root); !ok || root.State != fsm.Released || !root.IsKnownTo(a.Tenant) || !slices.Equal(w.spec(a.Root).leaves(), want) {
			w.violate("aggregation %x is released, but its tenant has no proof of its inputs", id[:4])
		}
	}
}

// checkHeads checks that a head moves only by one append, to an aggregate that begins with the leaves of
// the old head, and that only its tenant removes it.
func (o *oracle) checkHeads(s *fsm.State, c fsm.Command) {
	w := o.w
	for _, old := range o.aggregates.histories {
		h, exists := s.History(old.Tenant, old.Name)
		removal, _ := c.(*fsm.RemoveHistory)
		switch {
		case old.AppendCount == 0 || h.Head == old.Head && h.AppendCount == old.AppendCount:
		case !exists && removal != nil && removal.Tenant == old.Tenant && removal.Name == old.Name:
			w.hit(seenHistoryRemoved)
		case !exists || h.AppendCount != old.AppendCount+1 || h.LastAppend == old.LastAppend:
			w.violate("%T takes the history of %s from %d to %d appends, or repeats an append", c, old.Tenant, old.AppendCount, h.AppendCount)
		default:
			w.hit(seenHeadAdvanced)
			if was, is := w.spec(old.Head).leaves(), w.spec(h.Head).leaves(); len(is) <= len(was) || !slices.Equal(is[:len(was)], was) {
				w.violate("the new head of the history of %s does not continue the old head", old.Tenant)
			}
		}
	}
	o.aggregates.histories = s.Histories("")
}

// checkNeeded checks that the state has the jobs of live aggregations and the heads, and that it keeps
// their proofs from collection.
func (o *oracle) checkNeeded(s *fsm.State, c fsm.Command) {
	kept := map[fsm.Digest]bool{}
	s.References(func(_ fsm.ArtifactKind, d fsm.Digest) { kept[d] = true })
	var needed []fsm.JobID
	for _, id := range slices.SortedFunc(maps.Keys(o.aggregates.live), func(a, b fsm.AggregationID) int { return bytes.Compare(a[:], b[:]) }) {
		needed = append(needed, o.aggregates.live[id].jobs...)
	}
	for _, h := range o.aggregates.histories {
		if h.AppendCount > 0 {
			needed = append(needed, h.Head)
		}
	}
	for _, id := range needed {
		j, ok := s.Job(id)
		if !ok || !j.IsLive() && !kept[fsm.DigestOf(proofOf(id))] {
			o.w.violate("job %x is needed, but is gone after %T", id[:4], c)
		} else if _, expiry := c.(*fsm.Expire); expiry && !j.IsLive() && j.FinishedMS+s.Configuration().RetentionMS <= s.NowMS() {
			o.w.hit(seenPinned)
		}
	}
}

// checkNodeGrant checks that a node or an import goes whole to a worker with the set, and names its children's proofs.
func (o *oracle) checkNodeGrant(w *worker, g *internalv1.Grant) {
	sp := o.w.spec(fsm.JobID(g.Job))
	if !sp.statement.IsAggregate() {
		return
	}
	if w.outdated || g.Crew != nil || !slices.EqualFunc(g.ChildProofs, sp.children, func(got []byte, c *spec) bool {
		return fsm.Digest(got) == fsm.DigestOf(proofOf(c.id))
	}) {
		o.w.violate("%s gets node %x, but it is outdated, the node is split, or the children are wrong", w.name, sp.id[:4])
	}
}

// stuckAggregations counts the aggregations that have not ended, and the orders without an answer.
func (w *world) stuckAggregations(s *fsm.State) (n int) {
	for _, a := range s.LiveAggregations() {
		n++
		w.violate("stuck: aggregation %x of %s: %+v", a.ID[:4], a.Tenant, s.Progress(a))
	}
	if n == 0 && w.aggregating(s) {
		n++
		w.violate("stuck: an order for an aggregation has no answer")
	}
	return n
}

// lostAggregations counts the acknowledged aggregations that a voter lacks, although they have not expired.
func (w *world) lostAggregations() (lost int) {
	seen := &w.oracle.aggregates
	for _, id := range seen.acknowledged {
		if !seen.forgotten[id] && slices.ContainsFunc(w.voters, func(v *voter) bool { _, ok := v.state.Aggregation(id); return !ok }) {
			lost++
			w.violate("lost: a voter does not know aggregation %x", id[:4])
		}
	}
	return lost
}
