package leader

import (
	"context"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
)

// Stream is a worker's connection. Send and Receive may be called at the same time, each by
// one goroutine. A Receive that waits fails when Session has returned, if not before: nothing
// else ends it while the worker is silent.
type Stream interface {
	Send(*internalv1.LeaderMessage) error
	Receive() (*internalv1.WorkerMessage, error)
}

// received is what a stream gave.
type received struct {
	message *internalv1.WorkerMessage
	err     error
}

// receiver reads a stream on its own goroutine, so that a session can end while a worker is silent. It does not read
// ahead, because a stream counts a message against the leader's memory only until the next is asked for.
type receiver struct {
	wanted chan struct{}
	in     chan received
}

func receiving(ctx context.Context, stream Stream) receiver {
	r := receiver{wanted: make(chan struct{}, 1), in: make(chan received, 1)}
	go func() {
		for {
			select {
			case <-r.wanted:
			case <-ctx.Done():
				return
			}
			m, err := stream.Receive()
			r.in <- received{m, err}
			if err != nil {
				return
			}
		}
	}()
	return r
}

// next waits for the worker's next message. It must not be called again after an error.
func (r receiver) next(ctx context.Context) (*internalv1.WorkerMessage, error) {
	r.wanted <- struct{}{}
	select {
	case got := <-r.in:
		return got.message, got.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
