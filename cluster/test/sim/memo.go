package sim

import (
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// memo has the answers that the rules of progress need many times in one audit. They are costly to compute.
type memo struct {
	live []*fsm.Job
	jobs map[scheduler.JobID]scheduler.JobView
}

// memorise keeps such answers until forget is called. The cluster must not change meanwhile.
func (s *watch) memorise() (forget func()) {
	s.memo = &memo{jobs: map[scheduler.JobID]scheduler.JobView{}}
	return func() { s.memo = nil }
}

// Job implements leaderstate.Scheduler.
func (s *watch) Job(id scheduler.JobID) (scheduler.JobView, bool) {
	if s.memo == nil {
		return s.Scheduler.Job(id)
	}
	if job, known := s.memo.jobs[id]; known {
		return job, true
	}
	job, exists := s.Scheduler.Job(id)
	if exists {
		s.memo.jobs[id] = job
	}
	return job, exists
}

// liveJobs returns a list that the caller must not change.
func (s *watch) liveJobs() []*fsm.Job {
	if s.memo == nil {
		return s.t.v.state.LiveJobs()
	}
	if s.memo.live == nil {
		s.memo.live = s.t.v.state.LiveJobs()
	}
	return s.memo.live
}
