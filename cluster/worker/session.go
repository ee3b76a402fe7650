package worker

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/workerstate"
)

// This file does the I/O of a worker's session, its connection to the leader. The protocol's decisions are made by the
// state machine w.state, which w.update runs under the worker's lock.

// errLeaderTimeout ends a session whose leader has not answered Hello in time, or has been silent for the length of a
// lease.
var errLeaderTimeout = errors.New("worker: the leader has stopped responding")

// runSessions opens one session with the leader after another, with a backoff in between, until the worker stops.
func (w *Worker) runSessions() {
	for w.ctx.Err() == nil {
		err := w.runSession(w.ctx)
		if w.ctx.Err() != nil {
			return
		}
		var pause time.Duration
		w.update(func() { pause = w.state.SessionEnded(w.cfg.Jitter()) })
		w.cfg.Log.Warn("session with the leader ended", "error", err, "again_in", pause)
		t := time.NewTimer(pause)
		select {
		case <-t.C:
		case <-w.ctx.Done():
			t.Stop()
		}
	}
}

// runSession connects to the leader, exchanges Hello and Welcome, and then processes the leader's messages. Two more
// goroutines send messages and queue heartbeats. It returns why the session has ended, once both have exited.
func (w *Worker) runSession(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stream, err := w.cfg.Leader.Session(ctx)
	if err != nil {
		return err
	}
	var loops sync.WaitGroup
	defer loops.Wait()
	defer stream.Close()
	stop := context.AfterFunc(ctx, func() { stream.Close() })
	defer stop()
	// stretch.Timeout lets tests lengthen a timeout.
	silenceTimer := time.AfterFunc(stretch.Timeout(workerstate.WelcomeTimeout), func() { cancel(errLeaderTimeout) })
	defer silenceTimer.Stop()

	var s *workerstate.Session
	w.update(func() { s, w.endSession = w.state.OpenSession(), cancel })
	// A leader that rejects this worker may end the stream before it reads Hello. Send then returns only io.EOF, and
	// Receive returns the reason.
	if err := stream.Send(s.Hello); err != nil && !errors.Is(err, io.EOF) {
		return causeOr(ctx, err)
	}
	m, err := stream.Receive()
	if err != nil {
		return causeOr(ctx, err)
	}
	w.update(func() { err = w.state.Welcome(s, m) })
	if err != nil {
		return err
	}
	loops.Go(func() {
		if err := w.sendLoop(ctx, s, stream); err != nil && !errors.Is(err, io.EOF) { // After io.EOF, Receive returns the reason.
			cancel(err)
		}
	})
	loops.Go(func() { w.heartbeatLoop(ctx, s) })
	defer cancel(nil) // This runs before loops.Wait, and stops both loops.
	for {
		silenceTimer.Reset(s.Lease)
		m, err := stream.Receive()
		if err != nil {
			return causeOr(ctx, err)
		}
		parsed := w.state.Parse(m) // Parsing can be slow, so it happens outside the lock.
		w.update(func() { err = w.state.Receive(parsed) })
		if err != nil {
			return err
		}
	}
}

// causeOr returns the cause of ctx if ctx has ended, and otherwise err.
func causeOr(ctx context.Context, err error) error {
	if c := context.Cause(ctx); c != nil {
		return c
	}
	return err
}

// heartbeatLoop queues a heartbeat at each interval until ctx ends. It never takes w.mu, so it cannot wait for that lock.
func (w *Worker) heartbeatLoop(ctx context.Context, s *workerstate.Session) {
	t := time.NewTicker(s.HeartbeatInterval)
	defer t.Stop()
	for {
		s.QueueHeartbeat(w.cfg.Now())
		w.wakeSender()
		select {
		case <-t.C:
		case <-ctx.Done():
			return
		}
	}
}

func (w *Worker) wakeSender() {
	select {
	case w.sendReady <- struct{}{}:
	default:
	}
}

// sendLoop sends until ctx ends or sending fails.
func (w *Worker) sendLoop(ctx context.Context, s *workerstate.Session, stream Stream) error {
	for {
		for m := s.Next(); m != nil; m = s.Next() {
			if err := stream.Send(m); err != nil {
				return err
			}
		}
		select {
		case <-w.sendReady:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
