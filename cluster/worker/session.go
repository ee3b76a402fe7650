package worker

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
)

// errSilent ends a session whose leader has said nothing for the length of a lease.
var errSilent = errors.New("worker: the leader has stopped responding")

// sessions opens one session after another.
func (w *Worker) sessions() {
	for w.ctx.Err() == nil {
		err := w.session(w.ctx)
		if w.ctx.Err() != nil {
			return
		}
		var pause time.Duration
		w.update(func() { pause = w.state.SessionEnded(w.cfg.Chance()) })
		w.cfg.Log.Warn("session with the leader ended", "error", err, "again_in", pause)
		t := time.NewTimer(pause)
		select {
		case <-t.C:
		case <-w.ctx.Done():
			t.Stop()
		}
	}
}

// session runs one session.
func (w *Worker) session(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stream, err := w.cfg.Leader.Session(ctx)
	if err != nil {
		return err
	}
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer stream.Close()
	stop := context.AfterFunc(ctx, func() { stream.Close() })
	defer stop()
	silence := time.AfterFunc(stretch.Timeout(workerstate.WelcomeTimeout), func() { cancel(errSilent) })
	defer silence.Stop()

	var s *workerstate.Session
	w.update(func() { s, w.endSession = w.state.OpenSession(), cancel })
	// Who does not want this worker may have said so before it took the hello: then Send says
	// only that the stream is over, and Receive why.
	if err := stream.Send(s.Hello); err != nil && !errors.Is(err, io.EOF) {
		return cause(ctx, err)
	}
	m, err := stream.Receive()
	if err != nil {
		return cause(ctx, err)
	}
	if w.update(func() { err = w.state.Welcome(s, m) }); err != nil {
		return err
	}
	helpers.Go(func() {
		if err := w.send(ctx, s, stream); err != nil && !errors.Is(err, io.EOF) { // Receive knows why it is over
			cancel(err)
		}
	})
	helpers.Go(func() { w.heartbeats(ctx, s) })
	defer cancel(nil) // before helpers.Wait
	for {
		silence.Reset(s.Lease)
		m, err := stream.Receive()
		if err != nil {
			return cause(ctx, err)
		}
		read := w.state.Parse(m)
		if w.update(func() { err = w.state.Receive(read) }); err != nil {
			return err
		}
	}
}

// cause is why ctx ended if it has, else err.
func cause(ctx context.Context, err error) error {
	if c := context.Cause(ctx); c != nil {
		return c
	}
	return err
}

// heartbeats beats until ctx ends, without the lock of the books.
func (w *Worker) heartbeats(ctx context.Context, s *workerstate.Session) {
	t := time.NewTicker(s.HeartbeatInterval)
	defer t.Stop()
	for {
		s.QueueHeartbeat(w.cfg.Now())
		w.ring()
		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
	}
}

func (w *Worker) ring() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// send sends until ctx ends or sending fails.
func (w *Worker) send(ctx context.Context, s *workerstate.Session, stream Stream) error {
	for {
		for m := s.Next(); m != nil; m = s.Next() {
			if err := stream.Send(m); err != nil {
				return err
			}
		}
		select {
		case <-w.wake:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
