package api

import (
	"cmp"
	"context"
	"errors"
	"time"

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
	w := &jobWatch{client: c, id: id, onChange: onChange}
	var callbackErr *callbackError
	r := &retryState{client: c, safety: sideEffectFree, isWatch: true, movable: true}
	err := r.run(WithStallLimit(ctx, StallLimit{}), func(ctx context.Context) error {
		err := w.follow(ctx)
		switch {
		// Reporting success to the retry loop ends it. The callback's error is returned below.
		case errors.As(err, &callbackErr):
			return nil
		case err == nil && !w.ended(): // The node may be shutting down. This error makes the loop try another.
			return fault.New(fault.CodeUnreachable, "the stream ended early")
		}
		return err
	})
	switch {
	case callbackErr != nil:
		return w.last, callbackErr.err
	case err != nil:
		return w.last, cmp.Or(ctx.Err(), err)
	}
	return w.last, nil
}

// callbackError marks an error of Watch's onChange, so that it is not mistaken for a failed call and retried.
type callbackError struct{ err error }

func (s *callbackError) Error() string { return s.err.Error() }

// jobWatch is the state of one call of Watch.
type jobWatch struct {
	client   *Client
	id       [32]byte
	onChange func(*rppv1.Job) error
	last     *rppv1.Job // kept between attempts, so that the next stream does not report it again
}

func (w *jobWatch) ended() bool { return Final(w.last.GetState()) }

func (w *jobWatch) report(job *rppv1.Job) error {
	if w.last == nil || !proto.Equal(w.last, job) {
		if err := w.onChange(job); err != nil {
			return &callbackError{err}
		}
	}
	w.last = job
	return nil
}

// follow is one attempt. With ClientConfig.Queue, it polls the job whenever this client or the node has no free stream.
func (w *jobWatch) follow(ctx context.Context) error {
	queues := w.client.queues
	if queues == nil {
		return w.stream(ctx)
	}
	for refused := false; ; {
		slots := queues.watches
		if refused {
			slots = nil // Other processes have the streams, so the next try follows a poll.
		}
		hasSlot := w.awaitSlot(ctx, slots)
		var err error
		if hasSlot {
			err = w.stream(ctx)
			<-slots
		} else {
			err = w.poll(ctx)
		}
		refused = err != nil && !errors.As(err, new(*callbackError)) && FromError(err).Code == fault.CodeOverload
		if refused && isOwnConnectionLimit(FromError(err)) { // A poll would need a connection too.
			return err
		}
		if !refused && (hasSlot || err != nil || w.ended()) {
			return err
		}
	}
}

// awaitSlot takes a slot, or reports false when it is time to poll. slots may be nil.
func (w *jobWatch) awaitSlot(ctx context.Context, slots chan struct{}) bool {
	polled := &w.client.queues.polled
	pause := max(time.Duration(polled.Add(1))*pollPausePerJob, pollPauseMin)
	defer polled.Add(-1)
	select {
	case slots <- struct{}{}:
		return true
	case <-ctx.Done():
	case <-time.After(w.client.jitter(pause)):
	}
	return false
}

// poll reads the job once. It is a part of the watch's attempt, so it is not retried by itself.
func (w *jobWatch) poll(ctx context.Context) error {
	queue := w.client.queues.small
	if e := queue.enter(ctx, new(stallBudget)); e != nil {
		return e
	}
	resp, err := w.client.Jobs.Get(context.WithValue(ctx, singleAttemptKey{}, true), &rppv1.GetRequest{Id: w.id[:]})
	queue.leave(ctx, err, new(attemptTraffic))
	if err != nil {
		return err
	}
	return w.report(resp.Job)
}

// stream follows a single stream, until the job or the stream ends.
func (w *jobWatch) stream(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx) // closes the stream on every return path
	defer cancel()
	stream, err := w.client.Jobs.Watch(ctx, &rppv1.WatchRequest{Id: w.id[:]})
	if err != nil {
		return err
	}
	defer stream.Close()
	for m, err := range Messages(stream) {
		if err != nil {
			return err
		}
		if err := w.report(m.Job); err != nil || w.ended() {
			return err
		}
	}
	return nil
}
