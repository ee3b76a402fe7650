package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/feed"
	"rpp-node/cluster/worker/device"
)

// Every participant of a split proof needs the whole witness (the traces). So that each link carries it only once, they
// pass it along a chain (pipeline.go), which begins at the coordinator:
//
//	rank 0 --> rank 1 --> rank 2
//
// Each helper downloads (pulls) the witness into a spool, a buffer from which it can serve the next rank while it is
// still receiving. pullToSpool is the receiving side, and serveWitnessPull is the sending side. Both work for a part,
// which is one participant's work on the proof.
//
// The bytes travel in one of two orders:
//
//   - File order is the normal one, from the first byte of the witness file to the last.
//   - Panel order is a few columns (a panel) at a time. To save memory, a worker may hand its only copy of the witness
//     over to its device. The device can then recover it for a later helper only in this order (package handover).
//
// A spool can receive and pass on either order. Progress is counted separately in each, so a transfer that changes to
// panel order halfway through the file must still send all panels.

var errWrongWitness = fault.New(fault.CodeCorrupt, "witness: the traces from the proving group have the wrong digest")

// pullWitness gets the witness of an attached job from the helper's group. The cluster does not store such a witness,
// so the submitting program sends it to a worker directly, in a transfer called the feed. For a helper, this pull takes
// the place of the feed, and the worker's state records it as one.
func (w *Worker) pullWitness(p *part) {
	w.update(func() { w.state.FeedBegan(p.Part) })
	s, err := w.pullToFile(p, p.Attached.Bytes)
	w.update(func() {
		if err != nil && p.ctx.Err() == nil {
			w.failFeed(p, err)
		} else {
			w.endFeed(p, s, err)
		}
	})
}

// pullToFile gets a witness of so many bytes into a memory file.
func (w *Worker) pullToFile(p *part, size int64) (*spool, error) {
	return w.pullToSpool(p, size, w.newWitnessSpool)
}

// pullToSpool gets a witness of size bytes into a new spool. The first try asks the preceding rank. A wrong digest may
// be the fault of any lower rank, so the second try then asks the coordinator directly.
func (w *Worker) pullToSpool(p *part, size int64, create newSpoolFunc) (s *spool, err error) {
	const coordinatorRank = 0
	ownRank := int(p.Group.Seat)
	for _, rank := range []int{ownRank - 1, coordinatorRank} {
		s, err = w.spoolWitness(p, size, create, func(s *spool) error { return w.pullChecked(p, rank, size, s) })
		if !errors.Is(err, errWrongWitness) {
			break
		}
	}
	return s, err
}

// pullChecked fills a spool with the witness, from the given rank or a lower rank, and checks its digest.
func (w *Worker) pullChecked(p *part, rank int, size int64, s *spool) error {
	sink := feed.NewSink(s)
	pullErr := w.pull(p, rank, internalv1.Cargo_CARGO_TRACES, size, pullDestination{sink, sink.Buffer, s})
	digest, err := sink.Wait()
	if err := cmp.Or(err, pullErr); err != nil {
		return &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not send the traces: " + err.Error()}
	}
	// Pieces in panel order bypass the sink, which hashes only the bytes in file order.
	if s.scatteredBytes() > 0 {
		digest, err = s.digest()
	}
	if err == nil && digest != p.Spec.Witness {
		return errWrongWitness
	}
	return err
}

// witnessSender sends a part's witness to one other participant. offset and panelOffset count the bytes that the
// receiver has in file order and in panel order. The witness is complete when either count has reached its size.
type witnessSender struct {
	part                *part
	to                  PieceStream
	offset, panelOffset int64
	buffer              []byte
	size                pieceSize
	now                 func() time.Time
}

// serveWitnessPull answers another participant's pull, from the offsets in its request. It sends from the spool until
// the witness is complete, or until the device has taken the witness over and supplies the rest.
func (w *Worker) serveWitnessPull(ctx context.Context, p *part, request *internalv1.Piece, to PieceStream) error {
	w.mu.Lock()
	size := newPieceSize(p.witness.size)
	w.mu.Unlock()
	s := &witnessSender{
		part:        p,
		to:          to,
		offset:      boundedOffset(request.Offset),
		panelOffset: boundedOffset(request.PanelOffset),
		buffer:      make([]byte, size.maxBytes),
		size:        size,
		now:         w.cfg.Now,
	}
	defer clear(s.buffer)
	w.update(func() { p.activePulls++ })
	defer w.update(func() { p.activePulls-- })
	for {
		wait, stop := context.WithTimeout(ctx, keepAliveInterval)
		held := w.awaitHeldWitness(wait, p)
		if held.owned != nil { // The device has taken the witness over.
			stop()
			return s.sendFromDevice(ctx, held.owned, held.size)
		}
		err := s.sendNext(wait, held.spool)
		stop()
		switch {
		case err == nil && ctx.Err() == nil:
			p.piecesSent.Add(1)
		case err == io.EOF:
			return to.Send(&internalv1.Piece{Last: true})
		case ctx.Err() != nil:
			return fmt.Errorf("this worker's part has ended: %w", ctx.Err())
		case errors.Is(err, os.ErrClosed) && held.spool.isClosed():
			// The spool is gone, because its transfer has broken or the device has taken the witness over. The next
			// iteration looks for the witness again.
		case errors.Is(err, context.DeadlineExceeded): // No data has come yet, so keep the link alive.
			if err := to.Send(&internalv1.Piece{}); err != nil {
				return err
			}
		case err != nil:
			return fmt.Errorf("passing the witness on: %w", err)
		}
	}
}

// awaitHeldWitness returns where a part's witness is now, or the zero value if it has not begun to arrive before ctx
// ends. A broken feed starts again with a new spool.
func (w *Worker) awaitHeldWitness(ctx context.Context, p *part) (held heldWitness) {
	w.await(ctx, func() bool {
		held = p.witness.heldWitness
		return held.spool != nil || held.owned != nil
	})
	return held
}

// sendNext waits for the next piece from a spool, which may be nil, and sends it. It returns io.EOF at the end.
//
// If the spool has unsent bytes in both orders, sendNext continues the order in which the receiver is further ahead. On
// a tie it uses file order.
func (s *witnessSender) sendNext(ctx context.Context, from *spool) error {
	for {
		fileOrderBytes, changed, err := from.status()
		hasFileOrder := s.offset < fileOrderBytes
		hasPanelOrder := from != nil && s.panelOffset < from.scatteredBytes()
		furtherInPanelOrder := s.panelOffset > s.offset
		spoolFinished := err == io.EOF
		allSent := spoolFinished && max(s.offset, s.panelOffset) >= fileOrderBytes
		switch {
		case errors.Is(err, os.ErrClosed):
			return err
		case allSent:
			return io.EOF
		case hasPanelOrder && (furtherInPanelOrder || !hasFileOrder):
			piece, err := from.gather(s.buffer, s.panelOffset)
			if err != nil {
				return err
			}
			return wrapSendError(s.sendPanels(piece))
		case hasFileOrder:
			data, err := from.readAt(ctx, s.buffer[:s.size.bytes], s.offset)
			if err != nil {
				return err
			}
			s.offset += int64(len(data))
			began := s.now()
			err = s.to.Send(&internalv1.Piece{Data: data})
			s.size.record(s.now().Sub(began))
			return wrapSendError(err)
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// wrapSendError keeps the error of a stream, such as io.EOF, from being taken for the error of a spool.
func wrapSendError(err error) error {
	if err != nil {
		return fmt.Errorf("the stream has ended: %v", err)
	}
	return nil
}
