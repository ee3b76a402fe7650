package worker

import (
	"context"
	"io"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker/device"
)

// In a split proof, every helper needs the quotient from the coordinator. Sending a copy to each helper would make the
// coordinator's network link a bottleneck, so the workers pass one copy along a chain (pipeline.go):
//
//	coordinator's device     helper 1's device       helper 2's device
//	        | Send                 ^ Receive               ^ Receive
//	        v                      |                       |
//	      spool ---- pull ---->  spool ---- pull ---->   spool
//
// A spool is a buffer that can be read while it is written, so all transfers overlap. A device knows nothing of the
// chain. It gets one more Link, the relay, which writes or reads the spool of its own worker. The worker creates the
// relay when it fetches the inputs of a part, which is one device's work on the job.
//
// On the wire, Group.Seats lists the participants, and Group.Seat is this part's rank among them (0 for the coordinator).

// relayParticipantsMin is the size of the smallest group that needs a relay. A single helper gets the quotient on its
// own link. An open group, which helpers can still join, has a relay at any size, and its coordinator decides whether
// to use it.
const relayParticipantsMin = 3

// quotientRelay is a device's link to its group's pipeline. A coordinator writes the quotient to it, and a helper reads it.
type quotientRelay struct {
	spool    *spool
	isHelper bool
	offset   int64 // of the next piece that the helper reads
	ctx      context.Context
	cancel   context.CancelFunc
}

// startQuotientRelay returns the relay for a participant, or nil if its group has no relay. A helper begins to download
// at once. size is the size of the quotient in bytes.
func (w *Worker) startQuotientRelay(p *part, size int64) Link {
	needsRelay := len(p.Group.GetSeats()) >= relayParticipantsMin || p.Group.GetOpen()
	if !needsRelay || p.Group.LogShards == 0 { // With LogShards 0, the coordinator chooses its own layout, without a relay.
		return nil
	}
	maxBytes := device.MaxUnreadBytes(size)
	s := newGrowingSpool(maxBytes)
	context.AfterFunc(p.ctx, s.Close)
	w.update(func() { p.quotient = s }) // Other participants download from p.quotient.
	r := &quotientRelay{spool: s, isHelper: p.IsHelper()}
	r.ctx, r.cancel = context.WithCancel(p.ctx)
	if r.isHelper {
		w.goroutines.Go(func() {
			buffer := make([]byte, device.MaxPieceBytes)
			defer clear(buffer)
			dst := pullDestination{Writer: s, buffer: func(int) []byte { return buffer }}
			err := w.pull(p, int(p.Group.Seat)-1 /* the previous rank */, internalv1.Cargo_CARGO_QUOTIENT, maxBytes, dst)
			if err == nil {
				s.finish()
			} else {
				r.cancel()
				s.Close() // This makes the participants that read from this helper turn to another source.
			}
		})
	}
	return r
}

// Send appends a piece of the coordinator's quotient to the spool. A helper must not send.
func (r *quotientRelay) Send(m *internalv1.Piece) error {
	if r.isHelper {
		return io.ErrClosedPipe
	}
	_, err := r.spool.Write(m.Data)
	return err
}

// Receive returns a helper's next piece of the quotient. Nothing is sent to a coordinator, so its call blocks until the
// relay is closed or the part ends.
func (r *quotientRelay) Receive(buffer []byte) (*internalv1.Piece, error) {
	if !r.isHelper {
		<-r.ctx.Done()
		return nil, io.EOF
	}
	data, err := r.spool.readAt(r.ctx, buffer, r.offset)
	r.offset += int64(len(data))
	return &internalv1.Piece{Data: data}, err
}

// Close ends the device's use of the relay. It leaves the spool open, because other participants may still be reading
// it. The spool is closed when the part ends.
func (r *quotientRelay) Close() {
	r.cancel()
	if !r.isHelper {
		r.spool.finish()
	}
}
