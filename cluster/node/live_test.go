package node

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/worker"
)

// The device reports more steps than one heartbeat carries, and then stays silent.
func TestLiveStepsReachOnlyTheirTenantAlsoAfterAChangeOfLeader(t *testing.T) {
	const count = 600
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		w.setRule(func(ctx context.Context, _ string, task *worker.Task) (*worker.Result, error) {
			time.Sleep(time.Second)
			report := &internalv1.PartSteps{AgeUs: 1e6, UnderWay: []*internalv1.PartStep{{Name: "open", StartUs: 1e6}}}
			for i := range uint64(count) {
				report.Ended = append(report.Ended, &internalv1.PartStep{Name: "trace", StartUs: 1000 * i, TookUs: 1000})
			}
			task.Steps(report)
			<-ctx.Done()
			return nil, ctx.Err()
		})
		acme, rival := w.validator("acme"), w.validator("rival")
		submitted, err := submit(ctx, acme, w.witness(), "")
		check(t, err)
		lanes := func(c *caller.Caller, devices ...string) []*rppv1.ActivityLane {
			resp, err := c.Jobs.GetActivity(ctx, &rppv1.GetActivityRequest{Devices: devices})
			check(t, err)
			return resp.Lanes
		}
		wantSteps := func() {
			t.Helper()
			resp, err := acme.Jobs.Get(ctx, &rppv1.GetRequest{Id: submitted.Job.Id, Timeline: true})
			check(t, err)
			names := map[string]int{}
			for _, s := range resp.Timeline.Spans {
				names[s.Name]++
			}
			if names["trace"] != count || names["open"] != 1 || names["unreported"] > 0 {
				t.Errorf("the timeline has %v", names)
			}
			device := resp.Job.Device
			if own := lanes(acme, device); len(own) != 1 || len(own[0].Runs) != 1 || !bytes.Equal(own[0].Runs[0].Job, submitted.Job.Id) || len(own[0].Steps) == 0 {
				t.Errorf("the job's tenant sees %v", own)
			}
			if run := lanes(acme, device)[0].Runs[0]; run.Circuit != submitted.Job.Spec.Family || !slices.Equal(run.Tenants, []string{"acme"}) {
				t.Errorf("the run has the circuit %q and the tenants %q", run.Circuit, run.Tenants)
			}
			if foreign := lanes(rival, device); len(foreign) > 0 {
				t.Errorf("another tenant sees %v", foreign)
			}
		}
		time.Sleep(6 * time.Second)
		wantSteps()
		w.kill(w.leader().Name())
		time.Sleep(8 * time.Second)
		wantSteps()
	})
}

// Only the voter that was the leader has the timeline of a job.
func TestWorkersAreUnknownWhileTheFormerLeaderIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 3, 1)
		acme := w.validator("acme")
		released, _ := w.release(ctx, acme, w.witness())
		read := func() (*rppv1.Job, *rppv1.ListResponse) {
			got, err := acme.Jobs.Get(ctx, &rppv1.GetRequest{Id: released.Id})
			check(t, err)
			list, err := acme.Jobs.List(ctx, &rppv1.ListRequest{Worker: "worker-1"})
			check(t, err)
			return got.Job, list
		}
		wantKnown := func() {
			t.Helper()
			if job, list := read(); job.Workers != 1 || job.WorkersUnknown != "" || len(list.Jobs) != 1 || list.WorkersUnknownCount > 0 {
				t.Errorf("the job is %v, and the worker has %v", job, list)
			}
		}
		wantKnown()

		former := w.leader().Name()
		killedMS := w.now().UnixMilli()
		w.kill(former)
		time.Sleep(10 * time.Second)
		job, list := read()
		if job.Workers != 0 || !strings.Contains(job.WorkersUnknown, former) || list.WorkersUnknownCount != 1 || list.WorkersUnknown != job.WorkersUnknown {
			t.Errorf("without %s, the job is %v, and the worker has %v", former, job, list)
		}
		foreign, err := w.validator("rival").Jobs.List(ctx, &rppv1.ListRequest{Worker: "worker-1"})
		if err != nil || foreign.WorkersUnknownCount > 0 {
			t.Errorf("another tenant sees %v, %v", foreign, err)
		}
		if since := w.status().LeaderSinceMs; since < killedMS {
			t.Errorf("the status claims to know the decisions since %d, but the leader was killed at %d", since, killedMS)
		}

		w.open(former)
		time.Sleep(2 * time.Minute)
		wantKnown()
	})
}

func TestJobsAreSortedAcrossPages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 1)
		w.held()
		acme := w.validator("acme")
		var ids [][]byte
		for range 5 {
			resp, err := submit(ctx, acme, w.witness(), "")
			check(t, err)
			ids = append(ids, resp.Job.Id)
			time.Sleep(100 * time.Millisecond)
		}
		_, err := acme.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: ids[3]})
		check(t, err)
		time.Sleep(time.Second)
		order := func(c *caller.Caller, req *rppv1.ListRequest) (numbers []int) {
			for req.Limit = 2; ; {
				resp, err := c.Jobs.List(ctx, req)
				check(t, err)
				for _, j := range resp.Jobs {
					numbers = append(numbers, slices.IndexFunc(ids, func(id []byte) bool { return bytes.Equal(id, j.Id) }))
				}
				if req.Page = resp.NextPage; req.Page == "" {
					return numbers
				}
			}
		}
		if got := order(acme, &rppv1.ListRequest{SortBy: "accepted"}); !slices.Equal(got, []int{0, 1, 2, 3, 4}) {
			t.Errorf("by acceptance: %v", got)
		}
		if got := order(acme, &rppv1.ListRequest{SortBy: "duration", Descending: true}); !slices.Equal(got, []int{0, 1, 2, 4, 3}) {
			t.Errorf("by duration: %v", got)
		}
		if got := order(acme, &rppv1.ListRequest{SortBy: "state", Descending: true}); len(got) != 5 || got[0] != 3 {
			t.Errorf("by state: %v", got)
		}
		if got := order(acme, &rppv1.ListRequest{SortBy: "accepted", State: rppv1.JobState_JOB_STATE_RUNNING}); len(got) == 0 || got[0] != 0 || slices.Contains(got, 3) {
			t.Errorf("running: %v", got)
		}
		if got := order(w.validator("rival"), &rppv1.ListRequest{SortBy: "tenant"}); len(got) > 0 {
			t.Errorf("another tenant sees %v", got)
		}
	})
}
