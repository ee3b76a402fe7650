package child

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/worker"
)

func TestOnlyTheTotalLimitEndsATaskThatAdvances(t *testing.T) {
	const stalled, unfinished = "the proof made no progress for 2m0s", "the proof did not finish within 1h0m0s"
	for _, c := range []struct {
		total, advancesFor, endsAfter time.Duration
		cause                         string
	}{
		{time.Hour, 0, 2 * time.Minute, stalled},
		{time.Hour, 30 * time.Minute, 32 * time.Minute, stalled},
		{time.Hour, 2 * time.Hour, time.Hour, unfinished},
		{0, 2 * time.Hour, 122 * time.Minute, stalled},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			clock := newTaskClock(&pauseClock{completed: time.Hour}, &worker.Task{TimeLimit: c.total, StallLimit: 2 * time.Minute})
			ctx, stop := clock.watch(t.Context())
			defer stop()
			for time.Since(began) < c.advancesFor && ctx.Err() == nil {
				time.Sleep(time.Minute)
				clock.recordProgress()
				synctest.Wait()
			}
			<-ctx.Done()
			if took, cause := time.Since(began), fmt.Sprint(context.Cause(ctx)); took != c.endsAfter || cause != c.cause {
				t.Errorf("%+v: the task has ended after %s: %s", c, took, cause)
			}
		})
	}
}
