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

// A group is the set of devices that compute one split proof. Its participants are numbered by rank: rank 0 is the
// coordinator, and the others are helpers. This file translates a group for the device, and accepts connections from
// other participants; connect_group.go dials them. On the wire, Crew is the group, Crew.Seats lists the participants,
// Crew.Seat is this worker's rank, and Cargo names a payload to download (the witness or the quotient). The leader
// may add helpers to an open group while the proof runs.

// initialParticipants returns the participants with which a group starts. It omits trailing entries that have left,
// which only name the workers of an earlier group.
func initialParticipants(group *internalv1.Crew) []*internalv1.Seat {
	participants := group.GetSeats()
	for len(participants) > 1 && participants[len(participants)-1].Left {
		participants = participants[:len(participants)-1]
	}
	return participants
}

// sharesOf returns the number of shards that each participant should own.
func sharesOf(participants []*internalv1.Seat) (shares []uint8) {
	for _, s := range participants {
		shares = append(shares, uint8(s.Shards))
	}
	return shares
}

// CutOf returns how a group's devices divide the proof into shards. group may be nil. The shares, which are the
// participants' numbers of shards, are set only for the coordinator. They are left empty, which means equal shares, if
// the group resumes an earlier group's work and is not open.
func CutOf(group *internalv1.Crew) device.Cut {
	cut := device.Cut{LogShards: uint8(group.GetLogShards()), Accelerated: group.GetAccelerated()}
	if group.GetSeat() == 0 && (!group.GetResumes() || group.GetOpen()) {
		cut.Shares = sharesOf(initialParticipants(group))
	}
	return cut
}

// roleOf returns a device's role in its group, and its links to other participants, with nil entries replaced by
// closedLink. A coordinator gets the role Whole, an unsplit proof, which is faster, if it has no link, has no earlier
// results to resume, and is not in an open group.
func roleOf(group *internalv1.Crew, links []Link) (device.Role, []Link) {
	role, alone := device.Coordinates, true
	for i, l := range links {
		if l == nil {
			links[i] = closedLink{}
		} else {
			alone = false
		}
	}
	if group.GetSeat() > 0 {
		role = device.Helps
	} else if group.GetOpen() {
		role, alone = role|device.AcceptsHelpers, false
	}
	if group.GetResumes() {
		return role | device.Resumes, links
	} else if alone {
		return device.Whole, nil
	}
	return role, links
}

// ServePeer serves a stream from another worker, whose authenticated identity is caller. The first piece names a part
// (a device's work on a job) of this worker. The stream is either the coordinator's link to that helper, or another
// participant's download of a payload. The part's grant must list the caller in that role.
//
// ServePeer sends nothing after it has returned. The stream's owner must then make a blocked Receive fail.
func (w *Worker) ServePeer(ctx context.Context, caller [32]byte, stream PieceStream) error {
	first, err := stream.Receive()
	if err != nil {
		return err
	}
	p, err := w.claimRequestedPart(ctx, caller, first)
	if err != nil {
		return err
	}
	// A first piece that names a payload asks for a download. Any other opens the coordinator's link.
	if first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED {
		return w.servePull(ctx, p, first, stream)
	}
	l := &helperLink{PieceStream: stream, out: make(chan *internalv1.Piece)}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	defer l.cancel()
	p.coordinatorLink <- l
	// The first, empty piece answers the coordinator's dial. All sends happen here, so that none can outlast this call.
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

// claimRequestedPart returns the part that the first piece of a stream names. It waits up to grantWait, because the
// caller may have received its grant first. A helper accepts only one link from its coordinator.
func (w *Worker) claimRequestedPart(ctx context.Context, caller [32]byte, first *internalv1.Piece) (*part, error) {
	// Piece.Seat is the fence (the lease's identifier) of the requested part, and not a rank.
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

// helperLink is a helper's end of the link to its coordinator. Send passes each piece to the loop in ServePeer.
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
