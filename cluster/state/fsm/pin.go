package fsm

// A finished job is normally deleted after a retention period. A pinned job is not, so its proof stays on the voters
// and in backups. State.pins counts the references to each job from these records:
//
//   - An Aggregation combines proofs through a tree of jobs. While it is live (in the state Accepted), it pins its
//     inputs and the nodes of its tree.
//   - A released (successfully finished) Aggregation pins its root, the job that has the combined proof.
//   - A History, which is an aggregate that grows by appends, pins its current head and its earlier heads.
//
// The counts stay correct because these records change only through replaceAggregation and replaceHistory.

func (s *State) isPinned(id JobID) bool { return s.pins[id] > 0 }

// pin adds delta to the number of pins of a job. It ignores the zero ID.
func (s *State) pin(id JobID, delta int) {
	if id == (JobID{}) {
		return
	}
	s.pins[id] += delta
	if s.pins[id] == 0 {
		delete(s.pins, id)
	}
}

// pinJobs adds delta to the pins of the jobs that the aggregation needs.
func (a *Aggregation) pinJobs(s *State, delta int) {
	switch a.State {
	case Released:
		s.pin(a.Root, delta)
	case Accepted:
		for position := range a.PositionCount() {
			s.pin(a.JobAt(position), delta)
		}
	}
}

// replaceAggregation stores next as the record of an aggregation, or removes the record if next is nil. It updates the
// pins, and the tenant's count of nodes that are not yet submitted as jobs.
func (s *State) replaceAggregation(id AggregationID, next *Aggregation) {
	if old := s.aggregations[id]; old != nil {
		delete(s.aggregations, id)
		s.recordSum.toggleAggregation(old)
		old.pinJobs(s, -1)
		s.countUnsubmittedNodes(old, -1)
	}
	if next != nil {
		s.aggregations[id] = next
		s.recordSum.toggleAggregation(next)
		next.pinJobs(s, 1)
		s.countUnsubmittedNodes(next, 1)
	}
}

func (t *transition) setAggregation(a *Aggregation) {
	t.replaceAggregation(a.ID, a)
	t.emit(Event{Kind: AggregationChanged, Aggregation: a.ID, State: a.State})
}

func (t *transition) forgetAggregation(a *Aggregation) {
	t.replaceAggregation(a.ID, nil)
	t.emit(Event{Kind: AggregationForgotten, Aggregation: a.ID, State: a.State})
}

func (h *History) pinHeads(s *State, delta int) {
	s.pin(h.Head, delta)
	for _, e := range h.EarlierHeads {
		s.pin(e.Job, delta)
	}
}

// replaceHistory stores next as the record of a history, or removes the record if next is nil. It updates the pins.
func (s *State) replaceHistory(key historyKey, next *History) {
	if old := s.histories[key]; old != nil {
		delete(s.histories, key)
		old.pinHeads(s, -1)
	}
	if next != nil {
		s.histories[key] = next
		next.pinHeads(s, 1)
	}
}

func (t *transition) setHistory(key historyKey, next *History) {
	t.replaceHistory(key, next)
	t.emit(Event{Kind: HistoriesChanged})
}

// NeededProofs lists the released jobs without which a live aggregation or a history cannot continue,
// in the order in which they were released.
func (s *State) NeededProofs() (jobs []*Job) {
	// s.pins also covers the roots of released aggregations and the earlier heads, which are not needed to continue.
	// The remaining pins are therefore counted again, in a scratch state.
	needed := New(s.cluster)
	for _, a := range s.LiveAggregations() {
		a.pinJobs(needed, 1)
	}
	for _, h := range s.histories {
		needed.pin(h.Head, 1)
	}
	for j := range s.finishedJobs.jobs() {
		if j.State == Released && needed.isPinned(j.ID) {
			jobs = append(jobs, j.clone())
		}
	}
	return jobs
}
