package worker

import (
	"context"
	"io"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// initialParticipants returns the seats of a new group, without those at the end that only name the workers of an earlier group.
func initialParticipants(c *internalv1.Crew) []*internalv1.Seat {
	participants := c.GetSeats()
	for len(participants) > 1 && participants[len(participants)-1].Left {
		participants = participants[:len(participants)-1]
	}
	return participants
}

func sharesOf(participants []*internalv1.Seat) (shares []uint8) {
	for _, s := range participants {
		shares = append(shares, uint8(s.Shards))
	}
	return shares
}

// CutOf is how a group's devices are to divide its proof. c may be nil.
func CutOf(c *internalv1.Crew) device.Cut {
	cut := device.Cut{LogShards: uint8(c.GetLogShards()), Accelerated: c.GetAccelerated()}
	if c.GetSeat() == 0 && (!c.GetResumes() || c.GetOpen()) {
		cut.Shares = sharesOf(initialParticipants(c))
	}
	return cut
}

// roleOf is what a device is told of its crew. A conductor without any helper, and with nothing to go on
// from, is faster with the whole proof, unless helpers may still join it.
func roleOf(c *internalv1.Crew, links []Link) (device.Role, []Link) {
	role, alone := device.Coordinates, true
	for i, l := range links {
		if l == nil {
			links[i] = closedLink{}
		} else {
			alone = false
		}
	}
	if c.GetSeat() > 0 {
		role = device.Helps
	} else if c.GetOpen() {
		role, alone = role|device.AcceptsHelpers, false
	}
	if c.GetResumes() {
		return role | device.Resumes, links
	} else if alone {
		return device.Whole, nil
	}
	return role, links
}

// ServePeer serves a node whose certificate names it, if a grant of this worker names it as the conductor, or
// as a later seat that asks for cargo.
// It sends nothing after it has returned; a Receive that waits must fail then.
func (w *Worker) ServePeer(ctx context.Context, caller [32]byte, stream PieceStream) error {
	first, err := stream.Receive()
	if err != nil {
		return err
	}
	p, err := w.awaitRequestedPart(ctx, caller, first)
	if err != nil {
		return err
	}
	if first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED {
		return w.servePull(ctx, p, first, stream)
	}
	l := &helperLink{PieceStream: stream, out: make(chan *internalv1.Piece)}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	defer l.cancel()
	p.coordinatorLink <- l
	for m := new(internalv1.Piece); ; {
		if err := stream.Send(m); err != nil {
			return err
		}
		select {
		case m = <-l.out:
		case <-l.ctx.Done():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// awaitRequestedPart waits for the part that the first piece of a stream asks for.
func (w *Worker) awaitRequestedPart(ctx context.Context, caller [32]byte, first *internalv1.Piece) (*part, error) {
	f, find := workerstate.FenceOf(first.Seat), w.state.HelperPart
	pulls := first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED
	if pulls {
		find = w.state.PartForPeer
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(grantWait))
	defer cancel()
	var p *part
	claimed := w.await(ctx, func() bool {
		p = w.parts[find(caller, f)]
		free := p != nil && (pulls || !p.coordinatorConnected)
		if free && !pulls {
			p.coordinatorConnected = true
		}
		return free
	})
	if !claimed {
		return nil, fault.New(fault.CodeNoLease, "this worker has no part with fence %s in a proof that the caller coordinates or helps with", f)
	}
	return p, nil
}

// helperLink is a helper's end of a link.
type helperLink struct {
	PieceStream
	out    chan *internalv1.Piece
	ctx    context.Context
	cancel context.CancelFunc
}

func (l *helperLink) Close() { l.cancel() }

func (l *helperLink) Send(m *internalv1.Piece) error {
	select {
	case l.out <- m:
		return nil
	case <-l.ctx.Done():
		return io.ErrClosedPipe
	}
}
