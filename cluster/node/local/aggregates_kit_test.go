package local

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/container"
	proverdevice "rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
)

// aggregateWorld is a cluster in which the tenant acme aggregates a chain of pruning proofs.
type aggregateWorld struct {
	*world
	acme      *caller.Caller
	witnesses [][]byte // of the chain
	leaves    [][]byte // the job IDs of the first three witnesses
	first     *rppv1.Aggregation
	file      []byte // the result of first

	ahead  atomic.Int64                // of the cluster's clock, in nanoseconds
	before atomic.Pointer[interceptor] // nil if the devices prove every task
}

// keepProofs is the retention period of an aggregateWorld.
const keepProofs = time.Hour

// An interceptor sees a task before a device does. If it returns an error, the task is not proved.
type interceptor func(context.Context, *worker.Task) error

type intercepted struct {
	worker.Device
	before *atomic.Pointer[interceptor]
}

func (d intercepted) Run(ctx context.Context, task *worker.Task, begin func(string)) (*worker.Result, error) {
	if before := d.before.Load(); before != nil {
		if err := (*before)(ctx, task); err != nil {
			return nil, err
		}
	}
	return d.Device.Run(ctx, task, begin)
}

func startAggregateWorld(t *testing.T) (context.Context, *aggregateWorld) {
	a := &aggregateWorld{}
	ctx, w := start(t, 3, 2, func(o *Options) {
		adapt, open := o.Adapt, o.Device
		o.Now = func() time.Time { return time.Now().Add(time.Duration(a.ahead.Load())) }
		o.Adapt = func(name string, c *config.Config) {
			adapt(name, c)
			c.Store.KeepProofs = config.Duration(keepProofs)
			c.Cluster.SecurityFloor = 0 // so that a job can have a development profile
		}
		o.Device = func(ctx context.Context, node string, index int) (worker.Device, error) {
			d, err := open(ctx, node, index)
			return intercepted{d, &a.before}, err
		}
	})
	a.world, a.acme = w, w.validator(ctx, t, "acme")
	pruning := must(circuit.ByName("pruning"))(t)
	for _, sample := range must(pruning.SampleChain(circuit.SampleOptions{Variant: "block-16", Size: 4, Seed: 1}, 4))(t) {
		a.witnesses = append(a.witnesses, sample.Binary())
	}
	return ctx, a
}

// intercept shows every task to before, until the test ends.
func (a *aggregateWorld) intercept(t *testing.T, before interceptor) {
	a.before.Store(&before)
	t.Cleanup(func() { a.before.Store(nil) })
}

// hold submits a witness, and returns its job ID when a device has begun it. That device waits until letGo is
// called. Meanwhile the other device refuses the job, so that it stays free for other jobs.
func (a *aggregateWorld) hold(ctx context.Context, t *testing.T, witness []byte) (id []byte, letGo func()) {
	t.Helper()
	digest, begun := fsm.DigestOf(witness), make(chan struct{})
	held, letGo := context.WithCancel(ctx)
	t.Cleanup(letGo)
	var first sync.Once
	var waiting sync.Mutex // locked by the device that holds the job
	a.intercept(t, func(ctx context.Context, task *worker.Task) error {
		if task.Spec.Witness != digest || held.Err() != nil {
			return nil
		}
		if !waiting.TryLock() {
			return &device.Error{Outcome: device.Unavailable, Code: fault.CodeInternal, Reason: "a test holds the job"}
		}
		defer waiting.Unlock()
		first.Do(func() { close(begun) })
		select {
		case <-held.Done():
		case <-ctx.Done():
		}
		return ctx.Err()
	})
	id = must(submit(ctx, a.acme, witness, ""))(t).Job.Id
	select {
	case <-begun:
	case <-ctx.Done():
		t.Fatal("no device has begun the job")
	}
	return id, letGo
}

func aggregationOf(jobs ...[]byte) *rppv1.SubmitAggregationRequest {
	req := &rppv1.SubmitAggregationRequest{}
	for _, id := range jobs {
		req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: id})
	}
	return req
}

func appendTo(history string, jobs ...[]byte) *rppv1.SubmitAggregationRequest {
	req := aggregationOf(jobs...)
	req.History = history
	return req
}

func submitAggregation(ctx context.Context, c *caller.Caller, req *rppv1.SubmitAggregationRequest) (*rppv1.SubmitAggregationResponse, error) {
	return c.Aggregates.Submit(ctx, req)
}

func (a *aggregateWorld) get(ctx context.Context, t *testing.T, id []byte) *rppv1.GetAggregationResponse {
	t.Helper()
	return must(a.acme.Aggregates.Get(ctx, &rppv1.GetAggregationRequest{Id: id, Specs: true}))(t)
}

// await waits until an aggregation has ended, and fails the test unless it has ended in the given state.
func (a *aggregateWorld) await(ctx context.Context, t *testing.T, id []byte, want rppv1.JobState) (m *rppv1.Aggregation) {
	t.Helper()
	poll.Until(ctx, t, "the end of the aggregation", waitLimit, func() error {
		if m = a.get(ctx, t, id).Aggregation; m.State == rppv1.JobState_JOB_STATE_RUNNING {
			return fmt.Errorf("it is running: %v", m)
		}
		return nil
	})
	if m.State != want {
		t.Fatalf("the aggregation: %v, want %s", m, want)
	}
	return m
}

// result submits an aggregation, and returns it with its file when it is released.
func (a *aggregateWorld) result(ctx context.Context, t *testing.T, req *rppv1.SubmitAggregationRequest) (*rppv1.Aggregation, []byte) {
	t.Helper()
	m := a.await(ctx, t, must(submitAggregation(ctx, a.acme, req))(t).Aggregation.Id, rppv1.JobState_JOB_STATE_RELEASED)
	return m, a.fetch(ctx, t, m.Root)
}

func (a *aggregateWorld) fetch(ctx context.Context, t *testing.T, id []byte) []byte {
	t.Helper()
	return must(a.acme.Jobs.FetchProof(ctx, &rppv1.FetchProofRequest{Id: id}))(t).ProofFile
}

func (a *aggregateWorld) history(ctx context.Context, t *testing.T, name string) *rppv1.AggregateHistory {
	t.Helper()
	return must(a.acme.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Name: name}))(t).History
}

// aloneAggregate returns the aggregate that one process makes of some proof files.
func aloneAggregate(t *testing.T, files [][]byte) []byte {
	t.Helper()
	var inputs []aggregate.Input
	for _, file := range files {
		inputs = append(inputs, aggregate.Input{Leaf: must(container.Decode(file))(t)})
	}
	set := aggregate.SetOf(0)
	p := aggregate.NewProver(set)
	defer p.Release()
	read := func(input int) ([]byte, error) { return files[input], nil }
	return must(p.Run(must(set.Plan(inputs))(t), read, stark.Options{Device: proverdevice.NewCPU(2), Plan: shard.DefaultPlan()}, nil))(t)
}

// refusesAggregates checks the answers to an aggregation of a job that does not exist, and to an import of a file
// that is not an aggregate.
func (w *world) refusesAggregates(ctx context.Context, t *testing.T) {
	t.Helper()
	acme, nothing := w.validator(ctx, t, "acme"), fsm.DigestOf(nil)
	wantCode(t, "an aggregation", errorOf(submitAggregation(ctx, acme, aggregationOf(nothing[:]))), fault.CodeNoJob)
	wantCode(t, "an import", errorOf(acme.Aggregates.Import(ctx, &rppv1.ImportAggregateRequest{AggregateFile: nothing[:]})), fault.CodeAggregateInput)
}
