package client_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/child"
	"rpp-node/prover/air"
	"rpp-node/prover/circuit"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/p3"
	"rpp-node/prover/testenv"
)

// onStall, while it is set, is called in place of each proof, which then lasts until the cluster ends it.
var onStall atomic.Pointer[context.CancelFunc]

type stallable struct{ *child.Device }

func (d stallable) Run(ctx context.Context, task *worker.Task, begin func(string)) (*worker.Result, error) {
	stalled := onStall.Load()
	if stalled == nil {
		return d.Device.Run(ctx, task, begin)
	}
	begin("")
	(*stalled)()
	<-ctx.Done()
	return nil, ctx.Err()
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestInterruptedJobIsNamedAndCancelled(t *testing.T) {
	testenv.FullOnly(t, "needs a cluster")
	c := must(client.Open("me"))
	defer c.Close()
	defer onStall.Store(nil)
	b := air.NewBuilder(field.KoalaBear, "zeros", 1, 0)
	b.AssertZero(b.Main(0))
	for _, hiding := range []bool{true, false} {
		circuit := must(p3.Compile(p3.Config{Strict: true, Hiding: hiding}, b))
		files := must(circuit.Export(p3.Statement{LogHeights: []int{8}}, matrix.New(256, 1)))
		ctx, cancel := context.WithCancel(t.Context())
		onStall.Store(&cancel)
		_, err := c.ProveCircuit(ctx, client.CircuitRequest{Circuit: must(client.NewCircuit(files.Definition)), Statement: files.Statement, Traces: files.Traces})
		interrupted, ok := errors.AsType[*client.Interrupted](err)
		if !ok || !errors.Is(err, context.Canceled) || interrupted.Cancelled && !hiding {
			t.Fatalf("hiding %t: %v", hiding, err)
		}
		if !hiding {
			if err := c.Cancel(t.Context(), interrupted.IDs[0]); err != nil {
				t.Fatal(err)
			}
		}
		if job := must(c.Watch(t.Context(), interrupted.IDs[0], nil)); job.State != rppv1.JobState_JOB_STATE_CANCELLED {
			t.Errorf("hiding %t: the job is %v", hiding, job.State)
		}
	}
}

func TestInterruptedBundleNamesItsAcceptedJobs(t *testing.T) {
	testenv.FullOnly(t, "needs a cluster")
	c := must(client.Open("me"))
	defer c.Close()
	onStall.Store(new(context.CancelFunc(func() {})))
	defer onStall.Store(nil)
	var witnesses [][]byte
	for _, w := range must(must(circuit.ByName("state")).SampleChain(circuit.SampleOptions{Size: 1, Seed: 1}, 16)) {
		witnesses = append(witnesses, w.Binary())
	}
	accepted := func() []*rppv1.Job {
		return must(c.API().Jobs.List(t.Context(), &rppv1.ListRequest{Family: "state"})).Jobs
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() {
		_, err := c.ProveBundle(ctx, client.Request{Family: "state"}, witnesses)
		result <- err
	}()
	poll.True(t, "the client has the ID of the first job", func() bool { return len(accepted()) >= 2 })
	cancel()
	err := <-result
	interrupted, ok := errors.AsType[*client.Interrupted](err)
	// The answer for the last accepted job may not have arrived.
	if !ok || len(interrupted.IDs) < len(accepted())-1 {
		t.Errorf("%d jobs were accepted, and the error is %v", len(accepted()), err)
	}
	onStall.Store(nil)
	for _, job := range accepted() {
		_ = c.Cancel(t.Context(), client.ID(job.Id)) // The job may have ended since the device resumed its work.
	}
}
