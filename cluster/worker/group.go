package worker

import (
	"context"
	"io"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// A large proof can be split among a group of devices on several workers. The participants are numbered by rank: rank 0
// is the coordinator, and the others are helpers. The coordinator has a link (a stream of messages) to each helper. A
// group can have two further properties:
//
//   - It is open if the leader may add helpers while the proof runs.
//   - It resumes a proof if it replaces a group whose coordinator was lost, and continues from that group's results.
//
// The leader describes the group in each participant's grant. The first half of this file turns that description into
// the task of the local device (roleOf and CutOf, for assignRole). The second half, from ServePeer on, accepts the
// streams that other participants dial (connect_group.go). The wire messages use these names:
//
//	Crew        the group
//	Crew.Seats  its participants, by rank
//	Crew.Seat   this worker's rank
//	Piece       one message on a stream between two workers
//	Piece.Seat  the fence (the lease's identifier) of the part that the stream is for
//	Cargo       a payload to download: the witness or the quotient

// initialParticipants returns the participants with which a group starts. A group that resumes a proof also lists the
// earlier group's workers, so that a new leader learns which workers have seen the witness. Those entries come last,
// are marked as Left, and are omitted here.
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

// CutOf returns how a group's devices divide the proof into shards (ranges of rows). For example, LogShards 3 and Shares
// [2 3 3] give two of eight shards to the coordinator, and three to each helper. Only the coordinator is given Shares.
// group may be nil.
func CutOf(group *internalv1.Crew) device.Cut {
	cut := device.Cut{LogShards: uint8(group.GetLogShards()), Accelerated: group.GetAccelerated()}
	isCoordinator := group.GetSeat() == 0
	// The leader sends no shares for a group that resumes and is not open: each shard stays with the participant that
	// computed it last. An empty Shares means equal shares.
	usesEqualShares := group.GetResumes() && !group.GetOpen()
	if isCoordinator && !usesEqualShares {
		cut.Shares = sharesOf(initialParticipants(group))
	}
	return cut
}

// roleOf returns a device's role in its group, and the links that the device is to use:
//
//	rank 0 of an open group    Coordinates|AcceptsHelpers
//	rank 0 of any other group  Coordinates, or Whole (an unsplit proof) if it has no link
//	any other rank             Helps, or Whole if it has no link
//
// In a group that resumes a proof, the role also has the flag Resumes, and is never Whole. A nil entry of links stands
// for a participant without a connection, and is replaced with closedLink in place.
func roleOf(group *internalv1.Crew, links []Link) (device.Role, []Link) {
	hasLink := false
	for i, l := range links {
		if l == nil {
			links[i] = closedLink{}
		} else {
			hasLink = true
		}
	}
	role, mayGainHelpers := device.Coordinates, false
	if group.GetSeat() > 0 {
		role = device.Helps
	} else if group.GetOpen() {
		role |= device.AcceptsHelpers
		mayGainHelpers = true
	}
	switch {
	case group.GetResumes(): // The group continues an earlier group's work.
		return role | device.Resumes, links
	case hasLink || mayGainHelpers:
		return role, links
	default: // The device will stay alone, so an unsplit proof is faster.
		return device.Whole, nil
	}
}

// ServePeer serves a stream from another worker, whose authenticated identity is caller. The first piece names a part
// (a device's work on a job) of this worker. The stream is either the coordinator's link to that helper, or another
// participant's download of a payload. The part's grant must list the caller in that role.
//
// ServePeer sends nothing after it has returned. The stream's owner must then make a blocked Receive fail.
func (w *Worker) ServePeer(ctx context.Context, caller [32]byte, stream PieceStream) error {
	first, err := stream.Receive(nil)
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
	return serveCoordinatorLink(ctx, p, stream)
}

// serveCoordinatorLink hands the stream to the helper's part p as a link, and sends the link's pieces until it ends.
func serveCoordinatorLink(ctx context.Context, p *part, stream PieceStream) error {
	l := &helperLink{PieceStream: stream, out: make(chan *internalv1.Piece), sent: make(chan error)}
	l.ctx, l.cancel = context.WithCancel(p.ctx)
	defer l.cancel()
	p.coordinatorLink <- l
	// The first, empty piece answers the coordinator's dial. All sends happen here, so that none can outlast this call.
	err := stream.Send(new(internalv1.Piece))
	for err == nil {
		select {
		case m := <-l.out:
			err = stream.Send(m)
			l.sent <- err
		case <-l.ctx.Done():
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return err
}

// claimRequestedPart returns the part that the first piece of a stream names. It waits up to grantWait, because the
// caller may have received its grant first. A helper accepts only one link from its coordinator.
func (w *Worker) claimRequestedPart(ctx context.Context, caller [32]byte, first *internalv1.Piece) (*part, error) {
	// Piece.Seat is the fence (the lease's identifier) of the requested part, and not a rank.
	fence, findPart := workerstate.FenceOf(first.Seat), w.state.HelperPart
	isDownload := first.Cargo != internalv1.Cargo_CARGO_UNSPECIFIED
	if isDownload {
		findPart = w.state.PartForPeer
	}
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(grantWait))
	defer cancel()
	var p *part
	claimed := w.await(ctx, func() bool {
		p = w.parts[findPart(caller, fence)]
		switch {
		case p == nil:
			return false
		case isDownload:
			return true
		case p.coordinatorConnected:
			return false
		}
		p.coordinatorConnected = true
		return true
	})
	if !claimed {
		return nil, fault.New(fault.CodeNoLease, "this worker has no part with fence %s in a proof that the caller coordinates or helps with", fence)
	}
	return p, nil
}

// helperLink is a helper's end of the link to its coordinator. Send passes each piece to serveCoordinatorLink, and
// waits for the result, because its caller then overwrites the data.
type helperLink struct {
	PieceStream
	out    chan *internalv1.Piece
	sent   chan error
	ctx    context.Context
	cancel context.CancelFunc
}

func (l *helperLink) Close() { l.cancel() }

func (l *helperLink) Send(m *internalv1.Piece) error {
	select {
	case l.out <- m:
		return <-l.sent
	case <-l.ctx.Done():
		return io.ErrClosedPipe
	}
}
