package devices

import (
	"context"
	"errors"
	"io"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/pacing"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/worker"
)

// sessions opens sessions with whoever leads.
type sessions struct{ dh *Host }

func (s sessions) Session(ctx context.Context) (worker.Stream, error) {
	candidates := s.dh.Peers.VoterHints()
	if len(candidates) == 0 {
		return nil, fault.New(fault.CodeNoLeader, "no voter is known")
	}
	// The first is the leader, as far as is known. After a failure it is another's turn,
	// until somebody tells who leads.
	turn := s.dh.turn.Load()
	address := candidates[turn%uint64(len(candidates))]
	if advised := s.dh.advised.Swap(nil); advised != nil {
		address = *advised
	}
	client := s.dh.Peers.VoterAt(address)
	opened := &session{dh: s.dh, turn: turn}
	if err := opened.failed(peers.Greet(ctx, client)); err != nil {
		return nil, err
	}
	ctx, opened.cancel = context.WithCancel(ctx)
	opened.stream = client.Workers.Session(ctx)
	return pacing.NewWorkerEnd(opened, opened.Close, time.Now), nil
}

// session is a worker's end of a stream to the leader.
type session struct {
	dh     *Host
	turn   uint64
	stream *connect.BidiStreamForClient[internalv1.WorkerMessage, internalv1.LeaderMessage]
	cancel context.CancelFunc
}

// Send leaves it to Receive to say why the leader has ended the stream, and who leads instead.
func (s *session) Send(m *internalv1.WorkerMessage) error {
	err := s.stream.Send(m)
	if errors.Is(err, io.EOF) {
		return io.EOF
	}
	return s.failed(err)
}

func (s *session) Receive() (*internalv1.LeaderMessage, error) {
	m, err := s.stream.Receive()
	return m, s.failed(err)
}

// failed makes it another node's turn.
func (s *session) failed(err error) error {
	if err == nil {
		return nil
	}
	if leader := api.LeaderIn(err); leader != "" {
		s.dh.advised.Store(&leader) // for one try: it may be wrong
	}
	s.dh.turn.CompareAndSwap(s.turn, s.turn+1)
	return api.FromError(err)
}

// Close ends the stream both ways. Without the end of the request, net/http would wait for
// more of it, whatever the context says.
func (s *session) Close() error {
	s.cancel()
	return s.stream.CloseRequest()
}
