package devices

import (
	"context"
	"errors"
	"io"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/cluster/worker"
)

// sessions opens worker sessions with the current leader.
type sessions struct{ dh *Host }

// Session opens a session with the voter that is most likely the leader.
func (s sessions) Session(ctx context.Context) (worker.Stream, error) {
	candidates := s.dh.Peers.VoterHints()
	if len(candidates) == 0 {
		return nil, fault.New(fault.CodeNoLeader, "no voter address is known")
	}
	// The first candidate is the last known leader. After a failure, the next candidate is tried, until a voter
	// names the leader.
	turn := s.dh.turn.Load()
	address := candidates[turn%uint64(len(candidates))]
	if advised := s.dh.advised.Swap(nil); advised != nil {
		address = *advised
	}
	client := s.dh.Peers.VoterAt(address)
	opened := &session{dh: s.dh, turn: turn}
	if err := opened.failed(client.Greet(ctx)); err != nil {
		return nil, err
	}
	ctx, opened.cancel = context.WithCancel(ctx)
	stream, err := client.Workers.Session(ctx)
	if err != nil {
		opened.cancel()
		return nil, opened.failed(err)
	}
	opened.stream = stream
	return pacing.NewWorkerEnd(opened, opened.Close, time.Now), nil
}

// session is a worker's end of a stream to the leader.
type session struct {
	dh     *Host
	turn   uint64
	stream internalv1connect.WorkerServiceSessionClientStream
	cancel context.CancelFunc
}

// Send sends a message. If the leader has ended the stream, Send returns io.EOF, and Receive returns the reason
// and the new leader.
func (s *session) Send(m *internalv1.WorkerMessage) error {
	err := s.stream.Send(m)
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	return s.failed(err)
}

// Receive returns the next message from the leader.
func (s *session) Receive() (*internalv1.LeaderMessage, error) {
	m, err := s.stream.Receive()
	return m, s.failed(err)
}

// failed makes the next session try another voter if err is not nil. It returns the converted error.
func (s *session) failed(err error) error {
	if err == nil {
		return nil
	}
	if leader := api.LeaderIn(err); leader != "" {
		s.dh.advised.Store(&leader) // tried only once, because it may be wrong
	}
	s.dh.turn.CompareAndSwap(s.turn, s.turn+1)
	return api.FromError(err)
}

// Close closes both directions of the stream. Unless the request is closed, net/http keeps waiting for more of the
// request body even after the context is cancelled.
func (s *session) Close() error {
	s.cancel()
	return s.stream.CloseSend()
}
