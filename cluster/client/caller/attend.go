package caller

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/cluster/network/identity"
)

const (
	// attendTimeout bounds one call of Attend, so that a silent node cannot make the caller seem absent.
	attendTimeout = 5 * time.Second
	// The leader chooses the pause between two calls of Attend, within these bounds.
	leastAttendPause, mostAttendPause = 10 * time.Millisecond, 10 * time.Second
	// attendRetryPause follows a call of Attend that has failed.
	attendRetryPause = time.Second
)

// attend watches an attached job to its end, and meanwhile stays present and feeds its leases. When it returns, nothing
// reads the traces any more.
func (j *CircuitJob) attend(ctx context.Context, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	var reporting sync.Mutex // serialises see and Progress
	ctx, abandon := context.WithCancelCause(ctx)
	defer abandon(nil)
	var leases *feeder
	leases = newFeeder(func(ctx context.Context, lease *rppv1.Feed) error {
		j.fed.Store(false)
		err := j.send(ctx, lease, func(sent int64) {
			leases.advanced()
			if progress := j.request.Progress; progress != nil {
				reporting.Lock()
				defer reporting.Unlock()
				progress(Feeding{Worker: lease.Worker, Sent: sent, Total: j.size})
			}
		})
		j.fed.Store(err == nil)
		if errors.Is(err, mapped.ErrLost) {
			abandon(err)
		}
		return err
	})
	serving, stop := context.WithCancel(ctx)
	defer stop()
	var helpers sync.WaitGroup
	helpers.Go(func() { j.stayPresent(serving, leases) })
	var lastFailure error
	helpers.Go(func() { lastFailure = leases.run(serving) })
	job, err := j.caller.Watch(ctx, j.ID(), func(job *rppv1.Job) error {
		leases.follow(job.GetFeed())
		reporting.Lock()
		defer reporting.Unlock()
		return see(job)
	})
	stop()
	helpers.Wait()
	if cause := context.Cause(ctx); err != nil && errors.Is(cause, mapped.ErrLost) {
		return job, cause
	}
	if err == nil && fault.Code(job.Code) == fault.CodeFeedStalled && lastFailure != nil {
		job.Reason = fmt.Sprintf("%s; the caller's last attempt failed: %s", job.Reason, fault.Of(lastFailure).Message)
	}
	return job, err
}

// stayPresent calls Attend until the context ends. The answers name the leases too, so a job is fed even while it has
// no stream. Errors are ignored, because the watch of the job reports those that last.
func (j *CircuitJob) stayPresent(ctx context.Context, leases *feeder) {
	id := j.ID()
	for pause := attendRetryPause; ctx.Err() == nil; {
		asking, cancel := context.WithTimeout(ctx, attendTimeout)
		resp, err := j.caller.Jobs.Attend(asking, &rppv1.AttendRequest{Id: id[:]})
		if cancel(); err == nil {
			leases.offer(resp.Job.GetFeed())
			pause = min(max(time.Duration(resp.AgainMs)*time.Millisecond, leastAttendPause), mostAttendPause)
		} else {
			pause = min(pause, attendRetryPause)
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// send makes one attempt to give the witness to the worker of a lease.
func (j *CircuitJob) send(ctx context.Context, lease *rppv1.Feed, progress func(sent int64)) error {
	if len(lease.Node) != len(identity.NodeID{}) {
		return fault.New(fault.CodeInternal, "the cluster's answer does not name the worker of the job")
	}
	c := j.caller
	to := feed.Target{Job: j.ID(), Fence: fenceOf(lease), Worker: identity.NodeID(lease.Node), Address: lease.Address}
	return feed.Send(ctx, c.dialer, *c.addresses.Load(), to, feed.Blob{Pieces: j.pieces, Compress: !j.hides(), Progress: progress})
}
