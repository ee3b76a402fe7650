package node

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/worker"
)

// The device stays in one step, so its progress must stop at the end of that step.
func TestProgressReachesTheCallerAlsoAfterAChangeOfLeader(t *testing.T) {
	for measures, percent := range map[bool]uint32{true: 25, false: 70} {
		synctest.Test(t, func(t *testing.T) {
			ctx, w := start(t, 3, 1)
			w.setRule(func(ctx context.Context, _ string, task *worker.Task) (*worker.Result, error) {
				if measures {
					task.Advance(125_000, 250_000)
				}
				<-ctx.Done()
				return nil, ctx.Err()
			})
			acme := w.validator("acme")
			resp, err := submit(ctx, acme, w.witness(), "")
			check(t, err)
			late := errors.New("late")
			awaitOverrun := func() {
				_, err := acme.Watch(ctx, [32]byte(resp.Job.Id), func(j *rppv1.Job) error {
					if j.Progress.GetLate() {
						return late
					}
					return nil
				})
				if err != late {
					t.Fatalf("the stream ended with %v", err)
				}
				list, err := acme.Jobs.List(ctx, &rppv1.ListRequest{})
				check(t, err)
				if p := list.Jobs[0].Progress; p.GetStage() != "trace" || p.Percent != percent || p.LeftMs < 5000 {
					t.Errorf("the progress is %v, want %d %%", p, percent)
				}
			}
			awaitOverrun()
			w.kill(w.leader().Name())
			awaitOverrun()
		})
	}
}
