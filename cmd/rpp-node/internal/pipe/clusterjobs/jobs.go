package clusterjobs

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/prover/definition/container"
)

// Collect waits for a job and returns its bare proof, which the program must verify. It calls see with each state of the
// job, and fetching when the download begins.
func (c *Cluster) Collect(ctx context.Context, id [32]byte, hasFallback bool, see func(*rppv1.Job) error, fetching func()) ([]byte, error) {
	to, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	var job *rppv1.Job
	var file []byte
	err = c.whileUp(ctx, to, OutageTimeout, func(ctx context.Context) (err error) {
		job, err = c.await(ctx, to, id, see)
		if err != nil {
			return err
		}
		ctx = api.WithStallLimit(ctx, api.StallLimit{After: transferTimeout})
		if job.State != rppv1.JobState_JOB_STATE_RELEASED {
			return explainEnd(ctx, to, job)
		}
		fetching()
		file, err = to.FetchFile(ctx, job.Id, job.ProofDigest)
		return err
	})
	if isDown(err) && hasFallback {
		c.attached.stop(id, "") // the client may need that memory for a local proof
	}
	if err != nil {
		return nil, err
	}
	f, err := container.Decode(file)
	if err != nil {
		return nil, err
	}
	to.ConfirmFetched(ctx, job.Id)
	return f.Proof, nil
}

// AwaitEnd returns once Collect would not have to wait for the job.
func (c *Cluster) AwaitEnd(ctx context.Context, id [32]byte) error {
	to, err := c.connect(ctx)
	if err != nil {
		return err
	}
	return c.whileUp(ctx, to, OutageTimeout, func(ctx context.Context) error {
		// The attached jobs are watched anyway, so they need no second stream.
		if _, err := c.attached.wait(ctx, id); err != nil {
			return err
		}
		_, err := c.await(ctx, to, id, nil)
		return err
	})
}

// await returns a job when it has ended. The function see may be nil.
func (c *Cluster) await(ctx context.Context, to *caller.Caller, id [32]byte, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	job, err := to.Watch(ctx, c.attached.current(id), see)
	if err != nil || !wasNotFed(job) && job.State != rppv1.JobState_JOB_STATE_CANCELLED {
		return job, err
	}
	// If the engine still has the traces, it may revive or replace the job. Otherwise it may know the cause.
	failure, err := c.attached.wait(ctx, id)
	if err != nil {
		return nil, err
	}
	job, err = to.Watch(ctx, c.attached.current(id), see)
	if err == nil && wasNotFed(job) {
		err = failure
	}
	return job, err
}

// wasNotFed reports whether a job has failed because its attached traces reached no worker.
func wasNotFed(job *rppv1.Job) bool {
	return caller.MissedCaller(job) || job.State == rppv1.JobState_JOB_STATE_FAILED && fault.Code(job.Code) == fault.CodeFeedStalled
}

// Find returns the ID of the job that has an idempotency key.
func (c *Cluster) Find(ctx context.Context, key string) ([32]byte, error) {
	to, err := c.connect(ctx)
	if err != nil {
		return [32]byte{}, err
	}
	return to.Find(ctx, key)
}

// Get returns the present state of a job.
func (c *Cluster) Get(ctx context.Context, id [32]byte) (*rppv1.Job, error) {
	to, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	id = c.attached.current(id)
	resp, err := to.Jobs.Get(ctx, &rppv1.GetRequest{Id: id[:]})
	return resp.GetJob(), err
}

// Cancel stops sending the traces of a job, and ends the job unless it has ended. With an idempotency key, it withdraws
// only that request, because equal requests with other keys share the job.
func (c *Cluster) Cancel(ctx context.Context, id [32]byte, key string) error {
	to, err := c.connect(ctx)
	if err != nil {
		return err
	}
	c.attached.stop(id, key)
	req := new(rppv1.CancelRequest)
	if key != "" {
		_, req.IdempotencyKey, err = to.JobWithKey(ctx, "", key)
	} else {
		_, err = c.attached.wait(ctx, id) // The job may be replaced until its submission has stopped.
		id = c.attached.current(id)
		req.Id = id[:]
	}
	if err != nil {
		return err
	}
	_, err = to.Jobs.Cancel(ctx, req)
	if fault.Is(err, fault.CodeFinal) {
		return nil
	}
	return err
}

// Abandon gives up one submission of an attached job, unless it has an idempotency key. A hiding job is also cancelled,
// because no later submission can be the same job. That goes on after ctx has ended.
func (c *Cluster) Abandon(ctx context.Context, id [32]byte) {
	if submission := c.attached.stopOneWithoutKey(id); submission != nil {
		submission.Abandon(ctx)
	}
}
