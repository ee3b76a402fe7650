package jobs

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
)

// Timelines stores the timeline of each finished job on the voter that was the leader when the job finished.
type Timelines struct {
	Self    *self.Self
	Machine *fsm.Machine // nil on a worker
	Stores  *storage.Stores

	workers workerCache
}

func (tl *Timelines) timelineStore() timeline.Store { return timeline.Store{DB: tl.Stores.Data} }

// Store saves the timeline of a finished job. A failure is only logged.
func (tl *Timelines) Store(j *fsm.Job, t *rppv1.Timeline) {
	tl.workers.put(j, jobplan.WorkersIn(t, ""), tl.Self.Now())
	if err := tl.timelineStore().Put(j.ID, j.FinishedMS, t); err != nil {
		tl.Self.Log.Warn("failed to store a job's timeline", "job", j.ID, "error", err)
	}
}

// stored returns a job's encoded timeline from this voter's disk, or nil if it is missing or unreadable.
func (tl *Timelines) stored(id fsm.JobID) (b []byte) {
	var j *fsm.Job
	if tl.Machine.View(func(s *fsm.State) { j, _ = s.Job(id) }); j != nil && !j.IsLive() {
		b, _ = tl.timelineStore().Get(id, j.FinishedMS)
	}
	return b
}

// Timeline serves a stored timeline to another voter.
func (tl *Timelines) Timeline(_ context.Context, _ api.Caller, req *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	if tl.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters store timelines")
	}
	return &internalv1.TimelineResponse{Timeline: tl.stored(fsm.JobID(req.Job))}, nil
}

// Expire deletes the timelines of the jobs that have expired.
func (tl *Timelines) Expire(now time.Time) error {
	var sinceMS int64
	tl.Machine.View(func(s *fsm.State) { sinceMS = s.RetainedSinceMS(now.UnixMilli()) })
	return tl.timelineStore().Expire(sinceMS)
}
