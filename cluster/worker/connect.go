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

// connect opens a link to another worker that takes part in the same split proof, sends a request, and returns the first
// answer. A coordinator calls it to reach a helper, and a participant to download the proof's inputs from another. p is
// this worker's part of the proof, and to is the other participant. The link is closed when ctx ends.
//
// The leader sends each participant its grant separately, so the request may arrive first. The other worker then waits
// grantWait for its grant, and refuses with CodeNoLease if none comes. A busy worker may also miss the timeouts of the
// handshake. Both failures are temporary, and both are slow, so the duration of a failed try decides what follows:
//
//	at least grantWait   try again, until p.peerTimeout has passed
//	less                 give up, for example after a refused connection
//
// A refusal with CodeNoLease shows that the worker can be reached. connect calls onNoGrant for each such refusal, and
// returns the last one instead of errUnreachable if it gives up.
func (w *Worker) connect(ctx context.Context, p *part, to *internalv1.Seat, request *internalv1.Piece, onNoGrant func()) (Link, *internalv1.Piece, error) {
	retryCtx, cancel := context.WithTimeout(ctx, p.peerTimeout)
	defer cancel()
	var noGrantErr error
	for {
		began := w.cfg.Now()
		l, answer, err := w.connectOnce(retryCtx, to, request)
		if err == nil {
			context.AfterFunc(ctx, l.Close)
			return l, answer, nil
		}
		if fault.Is(err, fault.CodeNoLease) {
			noGrantErr = err
			onNoGrant()
		}
		switch {
		case retryCtx.Err() == nil && w.cfg.Now().Sub(began) >= grantWait: // Try again.
		case ctx.Err() != nil:
			return nil, nil, ctx.Err()
		case noGrantErr != nil:
			return nil, nil, noGrantErr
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
	answer, err := l.Receive(nil)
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
