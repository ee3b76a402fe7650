package leader

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
)

// session is the stream of a worker that is connected.
type session struct {
	*leaderstate.Session
	out    chan leaderstate.Send
	cancel context.CancelCauseFunc
}

// errSlow ends a session whose worker does not read.
var errSlow = errors.New("the worker is not reading its messages")

// Session serves a worker whose certificate names it, until the stream, ctx or the term
// ends. Its error is nil if the worker went by itself.
func (l *Leader) Session(ctx context.Context, node fsm.NodeID, name string, stream Stream) error {
	t := l.current.Load()
	if t == nil {
		return errNotLeading()
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(t.ctx, func() { cancel(errNotLeading()) })
	defer stop()
	in := receiving(ctx, stream)
	late := time.AfterFunc(helloTimeout, func() { cancel(fault.New(fault.CodeField, "session: no hello message within %s", helloTimeout)) })
	first, err := in.next(ctx)
	late.Stop()
	if err != nil {
		return err
	}
	s := &session{out: make(chan leaderstate.Send, leaderstate.SendQueueMax), cancel: cancel}
	if s.Session, err = leaderstate.NewSession(node, name, first); err != nil {
		return err
	}
	if err := t.do(ctx, func(t *term) { t.streams[s.Session] = s; t.Join(s.Session) }); err != nil {
		return err
	}
	written := make(chan error, 1)
	go func() {
		err := s.write(ctx, t, stream)
		cancel(err)
		written <- err
	}()
	err = s.read(ctx, t, in)
	if cause := context.Cause(ctx); cause != nil {
		err = cause
	}
	cancel(err)
	<-written
	t.do(t.ctx, func(t *term) { t.Leave(s.Session, cmp.Or(err, io.EOF)); delete(t.streams, s.Session) })
	return err
}

// read hands what the worker says to the loop.
func (s *session) read(ctx context.Context, t *term, in receiver) error {
	for {
		raw, err := in.next(ctx)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		m, err := s.Parse(raw)
		if err != nil {
			return err
		}
		if err := s.deliver(ctx, t, m); err != nil {
			return err
		}
	}
}

// deliver hands a message to the loop. If the loop has no memory for the message's proof, the proof goes to the disk first.
func (s *session) deliver(ctx context.Context, t *term, m leaderstate.Message) error {
	var mustStore bool
	err := t.do(ctx, func(t *term) {
		mustStore = t.cfg.StoreProof != nil && t.LacksMemoryFor(s.Session, m)
		if !mustStore {
			t.Receive(s.Session, m)
		}
	})
	if err != nil || !mustStore {
		return err
	}
	if err := t.cfg.StoreProof(m.Proof()); err != nil {
		t.cfg.Log.Warn("a proof waits for its receipts in memory, because it could not be stored", "error", err)
	} else {
		m.DropProofFile()
	}
	return t.do(ctx, func(t *term) { t.Receive(s.Session, m) })
}

// post queues a message, without waiting.
func (s *session) post(m leaderstate.Send) {
	select {
	case s.out <- m:
	default:
		s.cancel(errSlow)
	}
}

// write sends what the loop has for the worker. Witnesses are put in here: that reads the disk.
func (s *session) write(ctx context.Context, t *term, stream Stream) error {
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case m := <-s.out:
			if g := m.Message.GetGrant(); m.InlineWitness {
				var err error
				if g.Witness, err = t.cfg.Witnesses.Witness(ctx, fsm.Digest(g.WitnessDigest)); err != nil {
					t.do(ctx, func(t *term) { t.WithdrawGrant(s.Session, g, err) })
					continue
				}
			}
			if err := stream.Send(m.Message); err != nil {
				return err
			}
		}
	}
}
