package console

import (
	"context"
	"time"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/cluster/internal/timeline/timelinetest"
)

func crowdStatement(context.Context, *rppv1.GetRequest) (*consolev1.Statement, error) {
	return &consolev1.Statement{ProvenBits: 105}, nil
}

// crowdJob is a job of the largest proving group. If its ID begins with a zero byte, the group has also compared its
// results. web/gate/groups.mts depends on it.
func crowdJob(_ context.Context, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	var r timeline.Recorder
	accepted := time.Now().Truncate(time.Hour)
	began := accepted.Add(30 * time.Millisecond)
	r.Add(&rppv1.Span{Kind: timeline.Queue}, accepted, began)
	proved, _ := timelinetest.Attempt(&r, began, len(req.Id) > 0 && req.Id[0] == 0)
	released := proved.Add(60 * time.Millisecond)
	r.Add(&rppv1.Span{Kind: timeline.Release}, proved, released)
	return &rppv1.GetResponse{Timeline: r.Timeline(released, ""), Job: &rppv1.Job{
		Id: req.Id, State: rppv1.JobState_JOB_STATE_RELEASED, AcceptedMs: accepted.UnixMilli(), FinishedMs: released.UnixMilli(),
		Spec: &rppv1.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"},
	}}, nil
}
