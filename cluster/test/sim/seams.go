package sim

import (
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Seams wrap the pieces that a run is made of. What is nil is taken as it is. Planted bugs
// come in here, and nowhere else.
type Seams struct {
	Scheduler func(*scheduler.Scheduler) leaderstate.Scheduler
	Gather    func(*majority.Gather) leaderstate.Gather
	// Apply is fsm.Apply on one voter.
	Apply func(voter int, s *fsm.State, index uint64, c fsm.Command) fsm.Result
	// Event says whether a leader hears of a change.
	Event func(fsm.Event) bool
	// Verify is the voters' verifier, given the right verdict.
	Verify func(honest bool) bool
	// NoSync says which voters acknowledge entries that they have not synced.
	NoSync func(voter int) bool
	// LaxStore acknowledges artifacts that are not synced.
	LaxStore bool
	// AckEarly answers clients before anything is committed.
	AckEarly bool
	// MayRead is leaderstate.Term's, with the live jobs.
	MayRead func(t *leaderstate.Term, live []*fsm.Job, worker string, job fsm.JobID, f scheduler.Fence) error
	// Retires says whether the leader retires a pool worker that is gone. Otherwise it is removed and revoked.
	Retires func(*fsm.State, fsm.NodeID) bool
	// Plan changes the tree of an aggregation before it is proposed.
	Plan func(*fsm.AggregationLayout)

	// unvaried leaves out the GPUs and frugal proofs of hardware.go, for seeds that were found without them.
	unvaried bool
	// Basic leaves out what drawFleet draws. The corpus has seeds that were found without it.
	Basic bool
	// Circuits adds tenants who register circuits and submit jobs for them.
	Circuits bool
	// Attached, with Circuits, makes most of those jobs attached, with callers that vanish and return.
	Attached bool
	// Aggregates, without Circuits, adds tenants who aggregate their jobs and keep histories.
	Aggregates bool
	// Mixed replaces the jobs and the faults by a long run of greedy tenants on workers of different sizes.
	Mixed bool
	// Groups replaces them by a run of 5 to 20 workers with jobs that have a shape. Some are attached, and many fit no device.
	Groups bool
	// Hiding, with Groups, makes the jobs of registered circuits hiding jobs, and more devices faulty.
	Hiding bool

	// mixed is such a run that is not drawn from the seed.
	mixed *mix
	// scenario replaces the random faults and jobs.
	scenario func(*world)
}

func (s *Seams) mayRead(t *term, worker string, job fsm.JobID, f scheduler.Fence) error {
	if s.MayRead == nil {
		return t.AuthorizeWitnessRead(worker, job, f)
	}
	return s.MayRead(t.Term, t.v.state.LiveJobs(), worker, job, f)
}

func (s *Seams) apply(voter int, state *fsm.State, index uint64, c fsm.Command) fsm.Result {
	if s.Apply == nil {
		return fsm.Apply(state, index, c)
	}
	return s.Apply(voter, state, index, c)
}

func (s *Seams) retires(state *fsm.State, id fsm.NodeID) bool {
	if s.Retires == nil {
		return !state.IsRestricted(id)
	}
	return s.Retires(state, id)
}

func (s *Seams) verify(honest bool) bool {
	if s.Verify == nil {
		return honest
	}
	return s.Verify(honest)
}

func (s *Seams) scheduler(inner *scheduler.Scheduler) leaderstate.Scheduler {
	if s.Scheduler == nil {
		return inner
	}
	return s.Scheduler(inner)
}
