package fsm

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// This file checks the invariants of aggregations and histories, for CheckInvariants. An aggregation combines the
// proofs of its input jobs in a tree, whose nodes are further jobs (see Aggregation). A history is a named aggregate
// that grows by one aggregation at a time, and its head is the job of its latest aggregate (see History). Both pin the
// jobs that they need, so that those jobs stay in the state (see pin.go). An aggregation or a job is live until it
// ends, and is released if it ends with a verified proof. A position is an input or a node of the tree; error messages
// call it a place. Positions number the inputs first and then the nodes, with the root last.

// checkAggregations checks the aggregations, the histories and their limits.
func (s *State) checkAggregations() error {
	var live, livePositions, finishedPositions int
	for _, a := range s.aggregations {
		if err := s.checkAggregation(a); err != nil {
			return fmt.Errorf("aggregation %s: %w", a.ID, err)
		}
		if a.IsLive() {
			live++
			livePositions += a.PositionCount()
		} else {
			finishedPositions += a.PositionCount()
		}
	}
	finished := len(s.aggregations) - live
	tooManyLive := live > maxLiveAggregations || livePositions > maxLivePositions
	tooManyFinished := finished > maxFinishedAggregations || finishedPositions > maxFinishedPositions
	if tooManyLive || tooManyFinished || len(s.histories) > maxHistories {
		return fmt.Errorf("%d live aggregations with %d places, %d finished aggregations with %d places, and %d histories",
			live, livePositions, finished, finishedPositions, len(s.histories))
	}
	for _, h := range s.histories {
		if !s.isHistoryConsistent(h) {
			return fmt.Errorf("history %q: %+v", h.Name, *h)
		}
	}
	for id := range s.pins {
		if s.jobs[id] == nil {
			return fmt.Errorf("job %s is needed by an aggregation or a history, but does not exist", id)
		}
	}
	return nil
}

// isHistoryConsistent reports whether a history has a tenant and a name, its heads agree with its number of appends,
// and its append in progress, if any, is a live aggregation for this history.
func (s *State) isHistoryConsistent(h *History) bool {
	if h.Tenant == "" || h.Name == "" {
		return false
	}
	hasHead := h.Head != JobID{}
	// Each completed append has made one head. The last of those is Head, so fewer than AppendCount are earlier heads.
	if hasHead != (h.AppendCount > 0) || uint64(len(h.EarlierHeads)) >= max(h.AppendCount, 1) {
		return false
	}
	appending := s.aggregations[h.Appending]
	if !hasHead && appending == nil { // A history lacks a head only during its first append.
		return false
	}
	if h.Appending == (AggregationID{}) {
		return true
	}
	return appending != nil && appending.IsLive() && appending.historyKey() == h.key()
}

func (s *State) checkAggregation(a *Aggregation) error {
	if err := a.checkRequest(); err != nil {
		return err
	}
	if err := a.checkTree(); err != nil {
		return err
	}
	isValidState := a.IsLive() || a.State == Released || a.State == Failed || a.State == Cancelled
	codeMatchesState := (a.State == Failed) == (a.Code != "")
	switch {
	case !isStrictlyAscending(a.Families, cmp.Compare):
		return fmt.Errorf("the families %q are not a sorted set", a.Families)
	case !isValidState || !codeMatchesState:
		return fmt.Errorf("state %d with code %q", a.State, a.Code)
	case a.AcceptIndex == 0 || max(a.AcceptIndex, a.FinishIndex) > s.applied || a.IsLive() != (a.FinishIndex == 0):
		return fmt.Errorf("accepted at index %d and finished at %d, but the applied index is %d", a.AcceptIndex, a.FinishIndex, s.applied)
	case a.IsLive():
		return s.checkLiveAggregation(a)
	}
	return nil
}

// checkLiveAggregation checks the states of the jobs of a live aggregation. It also checks the history, if any.
func (s *State) checkLiveAggregation(a *Aggregation) error {
	for position := range a.PositionCount() {
		id := a.JobAt(position)
		if position >= len(a.Inputs) && id == (JobID{}) {
			continue // The node has not been submitted yet.
		}
		state := s.stateOf(id)
		isRoot := position == a.PositionCount()-1
		// Each job is live (Accepted) or released, and the root is not released. Any other state would have ended the
		// aggregation.
		if state != Accepted && (state != Released || isRoot) {
			return fmt.Errorf("it is live, but the state of %s is %s", a.DescribePosition(position, id), state)
		}
		if node := position - len(a.Inputs); node >= 0 && !s.childrenReleased(a, node) {
			return fmt.Errorf("%s was submitted before its children were released", a.DescribePosition(position, id))
		}
	}
	if a.History == "" {
		return nil
	}
	return s.checkContinuesHistory(a)
}

// checkContinuesHistory checks that a is its history's append in progress, and that it starts from the current head.
func (s *State) checkContinuesHistory(a *Aggregation) error {
	h, _ := s.History(a.Tenant, a.History)
	hasHead := h.AppendCount > 0
	startsAtOtherHead := a.OntoHead && a.Inputs[0].Job != h.Head
	if h.Appending != a.ID || a.OntoHead != hasHead || startsAtOtherHead {
		return errors.New("it does not continue the head of its history")
	}
	return nil
}

// checkPins compares the counts of pins and of unsubmitted nodes with a recount, and checks that every live node
// belongs to a live aggregation. Loading a snapshot does not run this check.
func (s *State) checkPins() error {
	// Inserting the records into an empty state rebuilds both counts.
	fresh := New(s.cluster)
	for id, a := range s.aggregations {
		fresh.replaceAggregation(id, a)
	}
	for key, h := range s.histories {
		fresh.replaceHistory(key, h)
	}
	if !maps.Equal(fresh.pins, s.pins) || !maps.Equal(fresh.unsubmittedNodes, s.unsubmittedNodes) {
		return errors.New("index: pinned jobs, or nodes that are not submitted")
	}
	live := s.LiveAggregations()
	for j := range s.liveJobs.jobs() {
		if j.IsNode() && !slices.ContainsFunc(live, func(a *Aggregation) bool { return slices.Contains(a.Jobs, j.ID) }) {
			return fmt.Errorf("job %s is a live node, but no live aggregation has it", j.ID)
		}
	}
	return nil
}
