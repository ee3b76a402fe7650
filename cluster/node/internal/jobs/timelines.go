package jobs

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/storage"
)

// Timelines stores the timelines of finished jobs on the voter that led when they finished.
type Timelines struct {
	Self    *self.Self
	Machine *fsm.Machine // nil on a worker
	Stores  *storage.Stores
}

func (tl *Timelines) shelf() timeline.Shelf { return timeline.Shelf{DB: tl.Stores.Data} }

func (tl *Timelines) Store(j *fsm.Job, t *rppv1.Timeline) {
	if err := tl.shelf().Put(j.ID, j.FinishedMS, t); err != nil {
		tl.Self.Log.Warn("timeline not stored", "job", j.ID, "error", err)
	}
}

// stored is what this voter has stored of a job; nil if nothing that can be read.
func (tl *Timelines) stored(id fsm.JobID) (b []byte) {
	var j *fsm.Job
	if tl.Machine.View(func(s *fsm.State) { j, _ = s.Job(id) }); j != nil && !j.Live() {
		b, _ = tl.shelf().Get(id, j.FinishedMS)
	}
	return b
}

func (tl *Timelines) Timeline(_ context.Context, _ api.Caller, req *internalv1.TimelineRequest) (*internalv1.TimelineResponse, error) {
	if tl.Machine == nil {
		return nil, fault.New(fault.CodeDenied, "only voters keep timelines")
	}
	return &internalv1.TimelineResponse{Timeline: tl.stored(fsm.JobID(req.Job))}, nil
}

// Expire deletes those whose jobs are past their retention.
func (tl *Timelines) Expire(now time.Time) error {
	var retention int64
	tl.Machine.View(func(s *fsm.State) { retention = s.Configuration().RetentionMS })
	return tl.shelf().Expire(now.UnixMilli() - retention)
}
