package clusterjobs

import (
	"cmp"
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
)

// busyLimit makes a submission wait for a cluster that is down or full.
var busyLimit = api.StallLimit{After: OutageTimeout, WaitOnOverload: true}

// Submit submits a request, and returns the ID of its job. It calls free as soon as the traces and the seed are not
// needed any more, which for an attached job is later. hasFallback says that the program can prove without the cluster.
func (c *Cluster) Submit(ctx context.Context, r caller.CircuitRequest, hasFallback bool, free func()) ([32]byte, error) {
	to, err := c.connectFor(ctx, r.Circuit, hasFallback)
	if err != nil {
		free()
		return [32]byte{}, err
	}
	if c.MaxWorkers != 0 {
		r.Urgency.MaxWorkers = min(cmp.Or(r.Urgency.MaxWorkers, c.MaxWorkers), c.MaxWorkers)
	}
	return c.hand(ctx, to, r, hasFallback, free)
}

// connectFor returns the client, if the cluster is up and either has the circuit or can be given it.
func (c *Cluster) connectFor(ctx context.Context, circuit *caller.Circuit, hasFallback bool) (*caller.Caller, error) {
	to, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	fingerprint := circuit.Fingerprint()
	err = c.probe(ctx, hasFallback, func(ctx context.Context) error {
		_, err := to.Circuits.Get(ctx, &rppv1.GetCircuitRequest{Fingerprint: fingerprint[:]})
		return err
	})
	if err != nil && (!fault.Is(err, fault.CodeNoCircuit) || circuit.LacksValues()) {
		return nil, err
	}
	return to, nil
}

// hand is Submit for a cluster that is known to be up.
func (c *Cluster) hand(ctx context.Context, to *caller.Caller, r caller.CircuitRequest, hasFallback bool, free func()) ([32]byte, error) {
	job, err := to.NewCircuitJob(r)
	if err != nil {
		free()
		return [32]byte{}, err
	}
	id := job.ID()
	timeout := silentTimeout
	if !hasFallback || r.Circuit.SlowToRegister() {
		timeout = OutageTimeout
	}
	submit := func(ctx context.Context) error {
		ctx = api.WithStallLimit(ctx, api.StallLimit{After: transferTimeout})
		if err := job.Register(ctx); err != nil {
			return err
		}
		if !hasFallback { // Such a client waits for a busy cluster, as the Go client does.
			ctx = api.WithStallLimit(ctx, busyLimit)
		}
		_, err := job.Submit(ctx)
		return err
	}
	if !job.Attached() {
		defer free()
		return id, c.whileUp(ctx, to, timeout, submit)
	}
	held := &attachment{job: id, bytes: int64(len(r.Traces)), submission: job, key: r.IdempotencyKey}
	err = c.whileUp(ctx, to, timeout, func(ctx context.Context) error {
		return c.attached.add(ctx, held, c.AttachedBytes)
	})
	if err != nil {
		free()
		return [32]byte{}, err
	}
	if err := c.whileUp(ctx, to, timeout, submit); err != nil {
		free()
		c.attached.remove(held)
		go job.Abandon(ctx)
		return [32]byte{}, err
	}
	id = job.ID()
	c.attached.accepted(held, id)
	go c.feed(to, held, job, free)
	return id, nil
}

// feed serves an attached job until it has ended or is given up.
func (c *Cluster) feed(to *caller.Caller, held *attachment, job *caller.CircuitJob, free func()) {
	end, err := job.Wait(api.WithStallLimit(held.ctx, busyLimit), func(*rppv1.Job) error {
		c.attached.follows(held, job.ID())
		return nil
	})
	if err == nil && wasNotFed(end) {
		err = explainEnd(held.ctx, to, end) // only this copy of the job says why the last feed failed
	}
	if held.ctx.Err() == nil {
		held.failure = err
	}
	free()
	c.attached.remove(held)
}
