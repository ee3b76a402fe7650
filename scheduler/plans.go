package scheduler

import (
	"slices"

	"rpp-node/scheduler/costmodel"
)

// A job has a list of the ways to prove it, called plans (costmodel.Plans). plans_whole.go, plans_gpu.go and
// plans_group.go choose from it for a particular device. The Raft log does not store the list, so a job may have to
// begin with a substitute:
//
//  1. The job is accepted with Job.PlansPending, and uses RecordedPlans, which come from the few numbers in the log.
//  2. The leader computes the job's own plans, and supplies them in a PlansKnown event.

// PlansKnown is the event that supplies the plans of jobs that were accepted with Job.PlansPending.
type PlansKnown struct {
	Jobs  []JobID
	Plans costmodel.Plans
}

func (PlansKnown) event() {}

// normalize discards an invalid SplitProfile, and sets effectivePlans, the list from which the scheduler chooses. It
// must have a plan for OnCPU and a plan for AsMember. Where the job's own plans have no such plan, the recorded plan,
// which has the zero name, is appended.
func (j *Job) normalize() {
	j.SplitProfile = j.SplitProfile.ValidOrZero()
	j.effectivePlans = j.Plans
	if j.Plans.First(costmodel.OnCPU) != nil && j.Plans.First(costmodel.AsMember) != nil {
		return
	}
	for _, recorded := range costmodel.RecordedPlans(j.MemoryBytes, j.SplitProfile) {
		if j.effectivePlans.First(recorded.Use) == nil {
			j.effectivePlans = append(slices.Clip(j.effectivePlans), recorded)
		}
	}
}

// handlePlansKnown replaces the recorded plans of jobs with their own plans. A queued job is queued anew, because its
// memory determines its flow, the sub-queue in which it waits (queue.go).
func (s *Scheduler) handlePlansKnown(e PlansKnown) {
	var planned []*job
	for _, id := range e.Jobs {
		j := s.jobs[id]
		if j == nil || !j.PlansPending {
			continue
		}
		j.Plans, j.PlansPending = e.Plans, false
		if j.cohort == nil { // Any other job gets the effectivePlans of its new cohort.
			j.normalize()
		}
		planned = append(planned, j)
	}
	s.cohorts.update(planned...)
	for _, j := range planned {
		if j.queued {
			s.dequeue(j)
			s.enqueue(j, j.decision)
		}
	}
}
