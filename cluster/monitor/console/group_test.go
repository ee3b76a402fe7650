package console

import (
	"bytes"
	"context"
	"os"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/internal/recording/timeline/timelinetest"
	"rpp-node/cluster/state/jobplan"
)

func crowdStatement(context.Context, *rppv1.GetRequest) (*consolev1.Statement, error) {
	return &consolev1.Statement{ProvenBits: 105}, nil
}

// crowdJob returns the job that the first byte of the ID selects. web/gate/groups.mts and pictures.mts depend on the jobs.
func crowdJob(_ context.Context, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	resp, err := simulatedJob(req)
	jobplan.Describe(resp.GetTimeline())
	return resp, err
}

func simulatedJob(req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	if recorded, err := recordedSplit(); err != nil || bytes.Equal(req.Id, recorded.Job.Id) {
		return recorded, err
	}
	if bytes.HasPrefix(req.Id, []byte{3}) {
		return runningJob(req.Id), nil
	}
	if bytes.HasPrefix(req.Id, []byte{4}) {
		return cancelledJob(req.Id), nil
	}
	if bytes.HasPrefix(req.Id, []byte{6}) {
		return jobWithoutTimeline(req.Id), nil
	}
	var r timeline.Recorder
	accepted := time.Now().Truncate(time.Hour)
	began := accepted.Add(30 * time.Millisecond)
	r.Add(&rppv1.Span{Kind: timeline.Queue}, accepted, began)
	var proved time.Time
	if bytes.HasPrefix(req.Id, []byte{2}) {
		proved = stolenAttempt(&r, began)
	} else if bytes.HasPrefix(req.Id, []byte{5}) {
		proved = takenOverAttempt(&r, began)
	} else { // This is the largest proving group. After a zero byte, the group has also compared its results.
		proved, _ = timelinetest.Attempt(&r, began, bytes.HasPrefix(req.Id, []byte{0}))
	}
	released := proved.Add(60 * time.Millisecond)
	r.Add(&rppv1.Span{Kind: timeline.Release}, proved, released)
	line := r.Timeline(released, "")
	workers := jobplan.WorkersIn(line, "").Names
	return &rppv1.GetResponse{Timeline: line, Job: &rppv1.Job{
		Id: req.Id, State: rppv1.JobState_JOB_STATE_RELEASED, AcceptedMs: accepted.UnixMilli(), FinishedMs: released.UnixMilli(),
		Spec:    &rppv1.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"},
		Workers: uint32(len(workers)), WorkerNames: workers,
	}}, nil
}

// runningJob has run for minutes, and a helper has stolen three shards in a row.
func runningJob(id []byte) *rppv1.GetResponse {
	spans := []*rppv1.Span{{Kind: timeline.Lease, Name: "conduct", Device: "worker-1/0", DurationUs: 170e6}}
	for shard := range uint32(3) {
		spans = append(spans, &rppv1.Span{
			Kind: timeline.Step, Name: "commit-trace", Device: "worker-2/0", Reason: "stolen",
			StartUs: 125.5e6 + 10e6*int64(shard), DurationUs: 10e6, Shards: []uint32{shard},
		})
	}
	return &rppv1.GetResponse{Timeline: &rppv1.Timeline{Spans: spans}, Job: &rppv1.Job{
		Id: id, State: rppv1.JobState_JOB_STATE_RUNNING, AcceptedMs: time.Now().UnixMilli() - 170e3, Device: "worker-1/0",
		Workers: 2, WorkerNames: []string{"worker-1", "worker-2"},
		Spec:     &rppv1.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"},
		Progress: &rppv1.Progress{Stage: "quotient", Percent: 42, LeftMs: 203e3},
	}}
}

// cancelledJob was cancelled while it waited.
func cancelledJob(id []byte) *rppv1.GetResponse {
	now := time.Now().UnixMilli()
	return &rppv1.GetResponse{Timeline: &rppv1.Timeline{}, Job: &rppv1.Job{
		Id: id, State: rppv1.JobState_JOB_STATE_CANCELLED, AcceptedMs: now - 5e3, FinishedMs: now,
		Spec:        &rppv1.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"},
		CancelledBy: "operator 0123456789abcdef", NeverRan: true,
	}}
}

// stolenAttempt records a crash, a lease that waits behind another job, the steal of that lease, and a lease that the
// job's end has revoked. It returns the end.
func stolenAttempt(r *timeline.Recorder, at time.Time) time.Time {
	for _, lease := range []*rppv1.Span{
		{Device: "worker-1/0", Outcome: "crashed"},
		{Device: "worker-2/0", Outcome: "given back unstarted"},
		{Device: "worker-3/0", Outcome: "proved", Reason: "stolen from worker-2/0: the job finishes earlier on this device"},
		{Device: "worker-4/0", Outcome: "revoked: the job has ended"},
	} {
		lease.Kind, lease.Name = timeline.Lease, "prove"
		r.Add(lease, at, at.Add(time.Second))
		at = at.Add(time.Second)
	}
	return at
}

// takenOverAttempt records a split over three devices, whose coordinator is lost halfway. The job ends before the last
// helper has reported. It returns the end.
func takenOverAttempt(r *timeline.Recorder, at time.Time) time.Time {
	for _, group := range [][]*rppv1.Span{{
		{Name: "conduct", Device: "worker-1/0", Outcome: "lost: the lease has expired"},
		{Name: "help", Device: "worker-2/0", Outcome: "orphaned"},
		{Name: "help", Device: "worker-3/0", Outcome: "orphaned"},
	}, {
		{Name: "conduct", Device: "worker-2/0", Outcome: "proved", TookOver: true},
		{Name: "help", Device: "worker-3/0", Outcome: "revoked: the job has ended"},
	}} {
		end := at.Add(10 * time.Second)
		for shard, lease := range group {
			lease.Kind = timeline.Lease
			r.Add(lease, at, end)
			r.Add(&rppv1.Span{Kind: timeline.Step, Name: "evaluate", Device: lease.Device, Shards: []uint32{uint32(shard)}}, at, end)
		}
		at = end
	}
	return at
}

// jobWithoutTimeline has ended under a leader that is now stopped.
func jobWithoutTimeline(id []byte) *rppv1.GetResponse {
	now := time.Now().UnixMilli()
	return &rppv1.GetResponse{Job: &rppv1.Job{
		Id: id, State: rppv1.JobState_JOB_STATE_RELEASED, AcceptedMs: now - 5e3, FinishedMs: now, Device: "worker-1",
		Spec:           &rppv1.Spec{Family: "state", Variant: "block-512", Profile: "production", Hash: "poseidon2"},
		WorkersUnknown: "only the voter that was the leader has the job's timeline, and there is no answer from voter-2",
	}}
}

// recordedSplit is a real job: the sample circuit on a local cluster, which a further worker joined during the proof.
// The file has those fields of the response of JobService.Get that the page shows. The machine had two busy cores.
func recordedSplit() (*rppv1.GetResponse, error) {
	b, err := os.ReadFile("testdata/split.json")
	if err != nil {
		return nil, err
	}
	resp := &rppv1.GetResponse{}
	return resp, protojson.Unmarshal(b, resp)
}
