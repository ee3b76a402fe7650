package incident

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

func TestFigures(t *testing.T) {
	const minute = 60_000
	job := func(state rppv1.JobState, accepted, finished int64) *rppv1.Job {
		return &rppv1.Job{State: state, AcceptedMs: accepted, FinishedMs: finished}
	}
	got, err := figures([]*rppv1.Job{
		job(rppv1.JobState_JOB_STATE_RELEASED, minute-1000, minute+1000), // accepted before the time
		job(rppv1.JobState_JOB_STATE_RELEASED, minute, minute+500),
		job(rppv1.JobState_JOB_STATE_FAILED, minute+1, 3*minute+5),
		job(rppv1.JobState_JOB_STATE_ACCEPTED, 3*minute+5, 0),
		job(rppv1.JobState_JOB_STATE_RELEASED, 3*minute+6, 5*minute), // released after it
	}, minute, 4*minute)
	const want = `minute,accepted,released,failed,p50 ms,p95 ms
1970-01-01 00:01,2,2,0,500,2000
1970-01-01 00:03,2,0,1,,
`
	if err != nil || string(got) != want {
		t.Errorf("%v\n%swant\n%s", err, got, want)
	}
}
