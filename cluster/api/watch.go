package api

import (
	"cmp"
	"context"
	"errors"

	"connectrpc.com/connect"
	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// Final says whether a job in this state stays in it, until somebody revives it.
func Final(s rppv1.JobState) bool {
	switch s {
	case rppv1.JobState_JOB_STATE_RELEASED, rppv1.JobState_JOB_STATE_FAILED,
		rppv1.JobState_JOB_STATE_CANCELLED, rppv1.JobState_JOB_STATE_QUARANTINED:
		return true
	}
	return false
}

// Watch calls see for the present state of a job and every change until a final one, which
// it returns. A stream that breaks is opened again, at another node; see does not hear the
// same state twice in a row. It ends early with the context, or with see's error.
// The function see may be nil.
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
		case errors.As(err, &callbackErr):
			return nil
		case err == nil && job == nil: // The node is shutting down.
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

// callbackError carries the error of whoever watches past the retries.
type callbackError struct{ err error }

func (s *callbackError) Error() string { return s.err.Error() }

// watchOnce follows one stream. It returns the final job, or none if the stream ended.
func (c *Client) watchOnce(ctx context.Context, id [32]byte, last **rppv1.Job, onChange func(*rppv1.Job) error) (*rppv1.Job, error) {
	ctx, cancel := context.WithCancel(ctx) // takes the stream down on every way out
	defer cancel()
	stream, err := c.Jobs.Watch(ctx, connect.NewRequest(&rppv1.WatchRequest{Id: id[:]}))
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
