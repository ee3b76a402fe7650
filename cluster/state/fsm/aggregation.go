package fsm

import (
	"cmp"
	"encoding/hex"
	"slices"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// AggregationID identifies an aggregation. It is a digest of the request: see AggregationLayout.ID.
type AggregationID [32]byte

func (id AggregationID) String() string { return hex.EncodeToString(id[:]) }

// Aggregation is the record of a tenant's request to turn the proofs of some jobs (the inputs) into one proof. The work
// is a tree of recursive proofs (see AggregationLayout). Each node of the tree becomes a job when its children are
// released, which means that their proofs are verified and final.
//
// State is one of:
//   - Accepted: the aggregation is live, and the leader submits its nodes with SubmitNode. Every job in the tree is
//     live or released, except that the root is not released yet.
//   - Released: the root is released. Repeating the request returns this record.
//   - Failed or Cancelled: the aggregation has ended without a proof. Repeating the request revives it.
//
// Reads return the record itself, which is shared and must not be modified.
type Aggregation struct {
	ID AggregationID
	AggregationLayout
	// Jobs has the job of each node, or zero while the node has not been submitted.
	Jobs []JobID
	// Families lists the circuit families of all proofs that the result covers, in the same way as Job.Families.
	Families []string

	State        JobState // never Quarantined
	AcceptedMS   int64
	AcceptIndex  uint64 // the log index of the entry that accepted or last revived the aggregation
	FinishedMS   int64  // zero while the aggregation is live
	FinishIndex  uint64 // the log index of the entry that ended the aggregation; zero while it is live
	RevivalCount uint32
	Code         fault.Code // why the aggregation failed
	Reason       string
	Culprit      JobID // the input or node that made it fail, if any
}

// IsLive reports whether the aggregation has not ended.
func (a *Aggregation) IsLive() bool { return a.State == Accepted }

// ContainsFamily reports whether the aggregation may contain proofs of a circuit family. It is always true for
// AggregateFamily, the family of the nodes' own jobs.
func (a *Aggregation) ContainsFamily(family string) bool {
	return family == AggregateFamily || mayContain(a.Families, family)
}

// JobAt returns the job at a position of the tree, or zero for a node that has not been submitted. Positions number the
// inputs first, and then the nodes.
func (a *Aggregation) JobAt(position int) JobID {
	if position < len(a.Inputs) {
		return a.Inputs[position].Job
	}
	return a.Jobs[position-len(a.Inputs)]
}

// positionOf returns the first position of a job in the tree, or -1.
func (a *Aggregation) positionOf(id JobID) int {
	for position := range a.PositionCount() {
		if a.JobAt(position) == id {
			return position
		}
	}
	return -1
}

func (a *Aggregation) serialize(w *wire.Coder) {
	a.AggregationLayout.serialize(w)
	wire.List(w, &a.Jobs, maxNodes, "jobs of nodes", func(id *JobID) { w.Fixed(id[:], "job") })
	serializeFamilies(w, &a.Families)
	wire.Enum(w, &a.State, Accepted, Cancelled, "aggregation's state")
	w.Millis(&a.AcceptedMS, "accepted")
	w.U64(&a.AcceptIndex, "accept index")
	w.Millis(&a.FinishedMS, "finished")
	w.U64(&a.FinishIndex, "finish index")
	w.U32(&a.RevivalCount, "revived")
	serializeFailure(w, &a.Code, &a.Reason)
	w.Fixed(a.Culprit[:], "culprit")
	if w.Reading() && w.Err() == nil {
		a.ID = a.AggregationLayout.ID()
	}
}

func compareAggregations(a, b *Aggregation) int { return cmp.Compare(a.AcceptIndex, b.AcceptIndex) }

// NoAggregationError is the error for an aggregation that does not exist, or belongs to another tenant.
func NoAggregationError(id AggregationID) *fault.Error {
	return fault.New(fault.CodeNoAggregation, "aggregation %s does not exist", id)
}

// Aggregation returns the aggregation with that ID.
func (s *State) Aggregation(id AggregationID) (*Aggregation, bool) {
	a := s.aggregations[id]
	return a, a != nil
}

// Aggregations lists the aggregations of a tenant, or of all tenants if tenant is empty, newest first.
func (s *State) Aggregations(tenant string) []*Aggregation {
	list := s.aggregationsWhere(func(a *Aggregation) bool { return tenant == "" || a.Tenant == tenant })
	slices.Reverse(list)
	return list
}

// AggregationCounts returns the number of aggregations in each state that an aggregation can have.
func (s *State) AggregationCounts() map[JobState]int {
	counts := map[JobState]int{Accepted: 0, Released: 0, Failed: 0, Cancelled: 0}
	for _, a := range s.aggregations {
		counts[a.State]++
	}
	return counts
}

// LiveAggregations lists the live aggregations, oldest first.
func (s *State) LiveAggregations() []*Aggregation { return s.aggregationsWhere((*Aggregation).IsLive) }

func (s *State) aggregationsWhere(match func(*Aggregation) bool) (list []*Aggregation) {
	for _, a := range s.aggregations {
		if match(a) {
			list = append(list, a)
		}
	}
	slices.SortFunc(list, compareAggregations)
	return list
}

// CheckAggregationRunnable returns an error while an operator has frozen (suspended) either AggregateFamily, which is
// the family of the nodes' own jobs, or a circuit family whose proofs the aggregation may contain. No node can be
// submitted during that time.
func (s *State) CheckAggregationRunnable(a *Aggregation) *fault.Error {
	return s.checkLeavesNotFrozen(a.Families)
}

// Progress counts the inputs and nodes of an aggregation by the state of their jobs.
type Progress struct {
	InputsReleased int
	NodesReleased  int
	NodesLive      int
}

// Progress returns how far an aggregation has come. A released aggregation is complete, even if some
// of its jobs have expired.
func (s *State) Progress(a *Aggregation) (p Progress) {
	if a.State == Released {
		return Progress{InputsReleased: len(a.Inputs), NodesReleased: len(a.Nodes)}
	}
	for _, in := range a.Inputs {
		if s.stateOf(in.Job) == Released {
			p.InputsReleased++
		}
	}
	for _, id := range a.Jobs {
		switch s.stateOf(id) {
		case Released:
			p.NodesReleased++
		case Accepted:
			p.NodesLive++
		}
	}
	return p
}

// IsNodeReady reports whether a.Nodes[node] has not been submitted yet, and all of its children are released.
func (s *State) IsNodeReady(a *Aggregation, node int) bool {
	return a.Jobs[node] == JobID{} && s.childrenReleased(a, node)
}

func (s *State) childrenReleased(a *Aggregation, node int) bool {
	return !slices.ContainsFunc(a.Nodes[node].Children, func(position uint16) bool {
		return s.stateOf(a.JobAt(int(position))) != Released
	})
}

// stateOf returns the state of a job, or zero if the job does not exist.
func (s *State) stateOf(id JobID) JobState {
	if j := s.jobs[id]; j != nil {
		return j.State
	}
	return 0
}
