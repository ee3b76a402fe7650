package harness

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
)

// staysIn returns a watch of a job that is released after it has been in one state for the given time.
func staysIn(state rppv1.JobState, lasts time.Duration) watchFunc {
	return func(ctx context.Context, _ client.ID, see func(*rppv1.Job) error) (*rppv1.Job, error) {
		if err := see(&rppv1.Job{State: state}); err != nil {
			return nil, err
		}
		select {
		case <-time.After(lasts):
			return &rppv1.Job{State: rppv1.JobState_JOB_STATE_RELEASED}, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func TestOnlyStalledJobsAreGivenUp(t *testing.T) {
	for name, c := range map[string]struct {
		watch watchFunc
		want  error
	}{
		"a slow proof":           {staysIn(rppv1.JobState_JOB_STATE_RUNNING, 3*jobTimeout), nil},
		"a proof that hangs":     {staysIn(rppv1.JobState_JOB_STATE_RUNNING, time.Hour), errJobStalled},
		"a job without a worker": {staysIn(rppv1.JobState_JOB_STATE_ACCEPTED, 2*jobTimeout), errJobStalled},
	} {
		synctest.Test(t, func(t *testing.T) {
			if _, err := awaitJob(t.Context(), c.watch, client.ID{}); !errors.Is(err, c.want) {
				t.Errorf("%s: %v, want %v", name, err, c.want)
			}
		})
	}
}
