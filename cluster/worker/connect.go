package worker

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
)

// grantWait is how long an incoming connection waits for this worker to receive the leader's grant that it refers to.
const grantWait = workerstate.GrantSkew

// errUnreachable is wrapped in the error of connect if the other worker has not answered.
var errUnreachable = errors.New("the worker cannot be reached")

// connect opens a link to the worker of another participant (a Seat on the wire) of a split proof, sends a request, and
// returns the first answer. p is this worker's part of that proof. The link is closed when ctx ends.
//
// A busy worker may miss the timeouts of a handshake, or get its grant late, so connect tries again until p.peerTimeout
// has passed. Such tries are slow, because the other worker waits grantWait for its grant, so a try that fails sooner is
// final. onNoGrant is called whenever the other worker answers that it lacks the grant. That refusal is returned in
// preference to the error of a later try.
func (w *Worker) connect(ctx context.Context, p *part, to *internalv1.Seat, request *internalv1.Piece, onNoGrant func()) (Link, *internalv1.Piece, error) {
	retryCtx, cancel := context.WithTimeout(ctx, p.peerTimeout)
	defer cancel()
	var refusal error
	for {
		began := w.cfg.Now()
		l, answer, err := w.connectOnce(retryCtx, to, request)
		if err == nil {
			context.AfterFunc(ctx, l.Close)
			return l, answer, nil
		}
		if fault.Is(err, fault.CodeNoLease) {
			refusal = err
			onNoGrant()
		}
		switch {
		case retryCtx.Err() == nil && w.cfg.Now().Sub(began) >= grantWait: // Try again.
		case ctx.Err() != nil:
			return nil, nil, ctx.Err()
		case refusal != nil:
			return nil, nil, refusal
		default:
			return nil, nil, fmt.Errorf("%w: %w", errUnreachable, err)
		}
	}
}

// connectOnce is one try of connect, within ctx.
func (w *Worker) connectOnce(ctx context.Context, to *internalv1.Seat, request *internalv1.Piece) (Link, *internalv1.Piece, error) {
	l, err := w.cfg.Peers.OpenLink(ctx, to)
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, l.Close)
	_ = l.Send(request) // If Send fails, Receive returns the cause.
	answer, err := l.Receive()
	closedByContext := !stop()
	if closedByContext {
		return nil, nil, ctx.Err()
	}
	if err != nil {
		l.Close()
		return nil, nil, err
	}
	return l, answer, nil
}
