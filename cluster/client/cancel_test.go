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
)

// beforeProof, while it is set, is called before each proof. If it returns an error, no proof is made.
var beforeProof atomic.Pointer[func(context.Context) error]

func setBeforeProof(t *testing.T, f func(context.Context) error) {
	beforeProof.Store(&f)
	t.Cleanup(func() { beforeProof.Store(nil) })
}

// stallProofs makes each proof call begun, and then last until the cluster ends it.
func stallProofs(t *testing.T, begun func()) {
	setBeforeProof(t, func(ctx context.Context) error {
		begun()
		<-ctx.Done()
		return ctx.Err()
	})
}

type stallable struct{ *child.Device }

func (d stallable) Run(ctx context.Context, task *worker.Task, begin func(string)) (*worker.Result, error) {
	if before := beforeProof.Load(); before != nil {
		begin("")
		if err := (*before)(ctx); err != nil {
			return nil, err
		}
	}
	return d.Device.Run(ctx, task, begin)
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestInterruptedJobIsNamedAndCancelled(t *testing.T) {
	c := open(t)
	b := air.NewBuilder(field.KoalaBear, "zeros", 1, 0)
	b.AssertZero(b.Main(0))
	for _, hiding := range []bool{true, false} {
		circuit := must(p3.Compile(p3.Config{Strict: true, Hiding: hiding}, b))
		files := must(circuit.Export(p3.Statement{LogHeights: []int{8}}, matrix.New(256, 1)))
		ctx, cancel := context.WithCancel(t.Context())
		stallProofs(t, cancel)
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
	c := open(t)
	stallProofs(t, func() {})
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
		t.Fatalf("%d jobs were accepted, and the error is %v", len(accepted()), err)
	}
	// The interrupted submission may still be accepted, and its job would occupy the device in later tests. Repeating
	// that submission settles it.
	if next := len(interrupted.IDs); next < len(witnesses) {
		must(c.API().Jobs.Submit(t.Context(), &rppv1.SubmitRequest{Family: "state", Witness: witnesses[next]}))
	}
	beforeProof.Store(nil)
	for _, job := range accepted() {
		_ = c.Cancel(t.Context(), client.ID(job.Id)) // The job may have ended since the device resumed its work.
	}
}
