package api

import (
	"context"
	"errors"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/fault"
)

// retrying makes calls again, as Client promises.
type retrying struct{ c *Client }

func (t retrying) WrapUnary(next connect.UnaryFunc) connect.UnaryFunc {
	return func(ctx context.Context, req connect.AnyRequest) (connect.AnyResponse, error) {
		if req.Spec().IsClient {
			return t.c.call(ctx, req, next)
		}
		return next(ctx, req)
	}
}

func (t retrying) WrapStreamingClient(next connect.StreamingClientFunc) connect.StreamingClientFunc {
	return func(ctx context.Context, spec connect.Spec) connect.StreamingClientConn {
		return translated{next(ctx, spec)}
	}
}

func (retrying) WrapStreamingHandler(next connect.StreamingHandlerFunc) connect.StreamingHandlerFunc {
	return next
}

func (c *Client) call(ctx context.Context, req connect.AnyRequest, next connect.UnaryFunc) (connect.AnyResponse, error) {
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, retrySpan)
		defer cancel()
	}
	rt := routes[req.Spec().Procedure]
	pause, deadline := retryFirst, countdownOf(req)
	defer deadline.restore()
	var answer lastAnswer
	var firstFailure time.Time
	for failures, began := 1, time.Now(); ; failures++ {
		address, sent := c.Address(), time.Now()
		res, err := next(withAddress(ctx, address), req)
		if err == nil {
			return res, nil
		}
		e := FromError(err)
		cause := answer.cause(e, err, failures, c.addressCount())
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			c.Avoid(address, "") // it may stand still: the next call asks another
		}
		if ctx.Err() != nil || !c.again(rt, e, err) {
			return nil, cause
		}
		if failures == 1 || time.Since(sent) > retrySpan { // A node has worked on such a long attempt.
			firstFailure = time.Now()
		}
		advised := LeaderIn(err)
		if e.Kind == fault.Unavailable {
			c.Avoid(address, advised)
		}
		c.noteRetry(e, failures, time.Since(began))
		wait := max(e.RetryAfter, pause)
		exhausted := c.retryFor > 0 && time.Since(firstFailure)+wait > c.retryFor
		if exhausted || deadline.endsWithin(wait) || !c.sleep(ctx, wait) {
			return nil, cause
		}
		deadline.update()
		pause = min(2*pause, retryMax)
	}
}

// lastAnswer is the latest refusal of a call by a voter that had no leader or no quorum.
type lastAnswer struct {
	refusal *fault.Error
	attempt int
}

// cause records a failed attempt, and returns the error that explains the call if this attempt is its last.
// Without a quorum, some voters are usually down. The answer of a running voter then says more than a refused
// connection, unless every address has been tried since that answer.
func (a *lastAnswer) cause(e *fault.Error, err error, attempt, addresses int) *fault.Error {
	switch e.Code {
	case fault.CodeNoLeader, fault.CodeNoQuorum:
		*a = lastAnswer{e, attempt}
	case fault.CodeUnreachable:
		if a.refusal != nil && attempt-a.attempt < addresses && neverSent(err) {
			return a.refusal
		}
	}
	return e
}

func (c *Client) addressCount() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.addresses)
}

// quickRetries is how long a call may move from node to node before that counts as retrying.
const quickRetries = time.Second

// noteRetry reports a failure to ClientConfig.Retrying, unless the call is only looking for the node that can answer.
// That search takes at most one attempt for each address, and one more for a redirect to the leader.
func (c *Client) noteRetry(e *fault.Error, failures int, elapsed time.Duration) {
	searching := e.Kind == fault.Unavailable && failures <= c.addressCount() && elapsed < quickRetries
	if c.retrying != nil && !searching {
		c.retrying(e)
	}
}

// again says whether a failed call may be made again, and whether that may help.
func (c *Client) again(rt *route, e *fault.Error, err error) bool {
	if c.once {
		return false
	}
	switch e.Code {
	case fault.CodeNoLeader, fault.CodeStarting: // nothing was done
		return true
	case fault.CodeNoQuorum:
		return rt.repeatable
	case fault.CodeUnreachable:
		return rt.repeatable || neverSent(err)
	case fault.CodeQueueFull, fault.CodeOverload, fault.CodeTenantQuota, fault.CodeStorageQuota, fault.CodeNoDevice:
		return c.patient
	}
	return false
}

// sleep waits at least d, a little more at random, so that many clients do not come back
// at once. It reports false if the context would end first.
func (c *Client) sleep(ctx context.Context, d time.Duration) bool {
	c.mu.Lock()
	d += time.Duration(c.rand.Int63n(int64(d)/2 + 1))
	c.mu.Unlock()
	if end, ok := ctx.Deadline(); ok && time.Until(end) < d {
		return false
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
