package usage

import (
	"math"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

func TestAdoptedLeaseIsBusyAndHasNoQueueWait(t *testing.T) {
	c, now := scheduler.DefaultConfig(), time.Unix(6000, 0)
	r := &rig{NewRecorder(scheduler.New(c, 2, now), c, now), now}
	job := scheduler.Job{ID: [32]byte{1}, Spec: [32]byte{1}, RateKey: "state/x", Class: scheduler.State, Cells: 1e6, Accepted: now.Add(-time.Minute)}
	r.after(0, scheduler.JobAccepted{Job: job})
	var fence scheduler.Fence
	for _, a := range r.after(0, scheduler.WorkerJoined{
		Worker:   "a",
		Devices:  []scheduler.Device{{ID: "a/0", Kind: "cpu-avx2", Threads: 2, Rates: map[string]float64{"state": 1e6}}},
		Resident: []scheduler.Resident{{Job: job.ID, Fence: scheduler.Fence{Term: 1, Sequence: 1}, Device: "a/0", Started: true}},
	}) {
		if d, ok := a.(scheduler.Directive); ok && d.Order == scheduler.KeepComputing {
			fence = d.Renewed
		}
	}
	wantUtilisation := func(after time.Duration, want float64) {
		t.Helper()
		status := &rppv1.StatusResponse{}
		r.Describe(now.Add(after), status)
		if got := status.Capacity.Utilisation; math.Abs(got-want) > 0.01 {
			t.Errorf("after %v, the utilisation is %v, want %v", after, got, want)
		}
	}
	wantUtilisation(2*time.Second, 1)

	r.after(2000, scheduler.Report{Worker: "a", Device: "a/0", Job: job.ID, Fence: fence, Outcome: scheduler.Proved, Wall: 44 * time.Second})
	r.after(0, scheduler.JobFinished{ID: job.ID, Released: true})
	wantUtilisation(4*time.Second, 0.5)
	jobs, _ := r.taken()
	want := load.Attempt{Device: "a/0", Outcome: load.Proved, Wall: 44_000, Share: 1}
	if len(jobs) != 1 || len(jobs[0].Attempts) != 1 || jobs[0].Attempts[0] != want {
		t.Errorf("the recording has %+v, want the attempt %+v", jobs, want)
	}
	if wait := r.View().Classes[scheduler.State].WaitP99; wait != 0 {
		t.Errorf("the queue wait is %v", wait)
	}
}
