package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker/device"
)

// All participants of a split proof need two payloads, the witness (the traces) and the quotient. They can be passed
// along from the coordinator (rank 0): each helper downloads (pulls) a payload from the rank before its own, while
// that participant is still receiving it:
//
//	rank 0 --> rank 1 --> rank 2 --> rank 3
//
// Every link thus carries the payload once. If a source fails, the helper continues from a lower rank. This file is the
// sending side, and pipeline_pull.go is the receiving side. On the wire, Cargo names the payload.

// keepAliveInterval is how often a sender that waits for more data sends an empty piece. A sender that is silent for
// the peer timeout counts as failed.
const keepAliveInterval = 2 * time.Second

// servePull sends the payload that another participant requests from p, this worker's part of the proof.
func (w *Worker) servePull(ctx context.Context, p *part, request *internalv1.Piece, to PieceStream) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	// Answer at once with an empty piece. Without a prompt answer, the caller would also ask other participants.
	if err := to.Send(&internalv1.Piece{}); err != nil {
		return err
	}
	to = p.meter.wrap(to, w.cfg.Now)
	if request.Cargo == internalv1.Cargo_CARGO_TRACES {
		return w.serveWitnessPull(ctx, p, request, to)
	}
	buffer, offset := make([]byte, device.MaxPieceBytes), boundedOffset(request.Offset)
	defer clear(buffer)
	for {
		wait, stop := context.WithTimeout(ctx, keepAliveInterval)
		data, err := w.awaitQuotient(wait, p).readAt(wait, buffer, offset)
		stop()
		switch {
		case err == io.EOF:
			return to.Send(&internalv1.Piece{Last: true})
		case ctx.Err() != nil:
			return fmt.Errorf("this worker's part has ended: %w", ctx.Err())
		case err != nil && !errors.Is(err, context.DeadlineExceeded):
			return fmt.Errorf("reading the payload: %w", err)
		}
		// After a timeout, data is empty, and the piece only keeps the link alive.
		if err := to.Send(&internalv1.Piece{Data: data}); err != nil {
			return err
		}
		offset += int64(len(data))
	}
}

// boundedOffset converts an offset or a size that another node has sent. It keeps only the low 62 bits, so that the
// result is not negative and adding to it cannot overflow.
func boundedOffset(request uint64) int64 { return int64(request & (1<<62 - 1)) }

// awaitQuotient returns the spool (a buffer that can be read while it is written) of the quotient, or nil if there is
// none before ctx ends. Reading a nil spool is valid, and waits for the end of the context.
func (w *Worker) awaitQuotient(ctx context.Context, p *part) (s *spool) {
	w.await(ctx, func() bool {
		s = p.quotient
		return s != nil
	})
	return s
}
