package api

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// Final reports whether s is a state in which a job has ended. The job stays in such a state unless a later call
// restarts it.
func Final(s rppv1.JobState) bool {
	switch s {
	case rppv1.JobState_JOB_STATE_RELEASED, rppv1.JobState_JOB_STATE_FAILED,
		rppv1.JobState_JOB_STATE_CANCELLED, rppv1.JobState_JOB_STATE_QUARANTINED:
		return true
	}
	return false
}

// Watch follows a job until its state is [Final], and returns the job in that state. It calls onChange, which may be
// nil, with the current job and with each change that it receives.
//
// If the stream breaks or the cluster is unavailable, Watch opens a new stream, at another node if possible. No
// [StallLimit] applies. A new stream begins with the current job, but onChange never gets two equal jobs in a row.
//
// Watch returns early if ctx ends, if onChange returns an error, or if a node refuses the call with an error that is
// not retried. It then returns the error with the last job for which onChange has succeeded, or with a nil job.
func (c *Client) Watch(ctx context.Context, id [32]byte, onChange func(*rppv1.Job) error) (*rppv1.Job, error) {
	if onChange == nil {
		onChange = func(*rppv1.Job) error { return nil }
	}
	var last *rppv1.Job
	var callbackErr *callbackError
	r := &retryState{client: c, safety: sideEffectFree, isWatch: true}
	err := r.run(WithStallLimit(ctx, StallLimit{}), func(ctx context.Context) error {
		job, err := c.watchOnce(ctx, id, &last, onChange)
		switch {
		// Reporting success to the retry loop ends it. The callback's error is returned below.
		case errors.As(err, &callbackErr):
			return nil
		case err == nil && job == nil: // The node may be shutting down. This error makes the loop try another.
			return fault.New(fault.CodeUnreachable, "the stream ended early")
		}
		return err
	})
	switch {
	case callbackErr != nil:
		return last, callbackErr.err
	case err != nil:
		return last, cmp.Or(ctx.Err(), err)
	}
	return last, nil
}

// callbackError marks an error of Watch's onChange, so that it is not mistaken for a failed call and retried.
type callbackError struct{ err error }

func (s *callbackError) Error() string { return s.err.Error() }

// watchOnce follows a single stream. It returns the job in its final state, or nil and no error if the stream ends
// cleanly before that state. It keeps the latest job in *last, so that the next stream does not report it again.
func (c *Client) watchOnce(ctx context.Context, id [32]byte, last **rppv1.Job, onChange func(*rppv1.Job) error) (*rppv1.Job, error) {
	ctx, cancel := context.WithCancel(ctx) // closes the stream on every return path
	defer cancel()
	stream, err := c.Jobs.Watch(ctx, &rppv1.WatchRequest{Id: id[:]})
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	for stream.Receive() {
		job := stream.Msg().Job
		if *last == nil || !proto.Equal(*last, job) {
			if err := onChange(job); err != nil {
				return nil, &callbackError{err}
			}
		}
		*last = job
		if Final(job.GetState()) {
			return job, nil
		}
	}
	return nil, stream.Err()
}
