package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/handover"
)

// All participants of a split need the attached traces and the quotient, and only the coordinator has them at first.
// Each helper reads such cargo from the seat before its own, while that seat is still receiving it. So every link
// carries it once. If a seat fails, the helper continues at the seat before that.

// A sender that waits for more cargo says so every waitingEvery. A sender that is silent for silentAfter has failed.
const waitingEvery, silentAfter = 2 * time.Second, 10 * time.Second

// passOn sends the cargo that a later seat of a part's group asks for.
func (w *Worker) passOn(ctx context.Context, p *part, asked *internalv1.Piece, to Pieces) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.ctx, cancel)()
	to = p.meter.wrap(to, w.cfg.Now)
	if asked.Cargo == internalv1.Cargo_CARGO_TRACES {
		return w.passWitness(ctx, p, asked, to)
	}
	buffer, offset := make([]byte, device.MaxPieceBytes), offsetOf(asked.Offset)
	for {
		wait, stop := context.WithTimeout(ctx, waitingEvery)
		data, err := w.awaitQuotient(wait, p).readAt(wait, buffer, offset)
		stop()
		switch {
		case err == io.EOF:
			return to.Send(&internalv1.Piece{Last: true})
		case ctx.Err() != nil:
			return fmt.Errorf("this worker's part has ended: %w", ctx.Err())
		case err != nil && !errors.Is(err, context.DeadlineExceeded):
			return fmt.Errorf("reading the cargo: %w", err)
		}
		if err := to.Send(&internalv1.Piece{Data: data}); err != nil {
			return err
		}
		offset += int64(len(data))
	}
}

// offsetOf converts an offset that another worker has sent, so that it cannot overflow.
func offsetOf(asked uint64) int64 { return int64(asked & (1<<62 - 1)) }

// awaitQuotient returns the spool of the quotient, or nil if there is none before ctx ends.
func (w *Worker) awaitQuotient(ctx context.Context, p *part) (s *spool) {
	w.await(ctx, func() bool {
		s = p.quotient
		return s != nil
	})
	return s
}

// pull writes a cargo of at most so many bytes to dst. It begins at a seat, and goes back to the coordinator while seats fail.
func (w *Worker) pull(p *part, seat int, cargo internalv1.Cargo, most int64, dst io.Writer) (err error) {
	asked := &internalv1.Piece{Cargo: cargo}
	for ; seat >= 0 && p.ctx.Err() == nil; seat-- {
		if p.Seats()[seat].Left {
			continue
		}
		if err = w.pullFrom(p, p.Crew.Seats[seat], asked, uint64(most), dst); err == nil {
			return nil
		}
		w.cfg.Log.Debug("a participant does not pass its data on", "device", p.Crew.Seats[seat].Device, "cargo", cargo.String(), "error", err)
	}
	return errors.Join(err, p.ctx.Err())
}

// pullFrom gets the rest of a cargo from one seat, and advances the offsets of the request.
func (w *Worker) pullFrom(p *part, from *internalv1.Seat, asked *internalv1.Piece, most uint64, dst io.Writer) error {
	ctx, cancel := context.WithTimeout(p.ctx, stretch.Timeout(callTimeout))
	l, err := w.cfg.Peers.Conduct(ctx, from)
	if cancel(); err != nil {
		if from == p.Crew.Seats[0] && p.ctx.Err() == nil {
			w.update(func() { w.books.Unreached(p.Part, 0) })
		}
		return err
	}
	defer l.Close()
	defer context.AfterFunc(p.ctx, l.Close)()
	silence := time.AfterFunc(silentAfter, l.Close)
	defer silence.Stop()
	_ = l.Send(&internalv1.Piece{Seat: from.Fence, Cargo: asked.Cargo, Offset: asked.Offset, PanelOffset: asked.PanelOffset}) // Receive says why not
	for {
		m, err := l.Receive()
		if err != nil {
			return err
		}
		silence.Reset(silentAfter)
		if err := storePiece(dst, m, asked, most); err != nil || m.Last {
			return err
		}
	}
}

// storePiece writes a piece of a cargo, and advances the offset of the request in the order of that piece.
func storePiece(dst io.Writer, m, asked *internalv1.Piece, most uint64) error {
	if e := m.Extent; e != nil {
		file, ok := dst.(panelWriter)
		if !ok || file.panels.file == nil {
			return errors.New("it sends the cargo in panel order")
		}
		err := file.panels.scatter(handover.Extent{Offset: e.Offset, Run: e.Run, Stride: e.Stride}, m.Data)
		asked.PanelOffset = uint64(file.panels.scattered())
		return err
	}
	if asked.Offset+uint64(len(m.Data)) > most {
		return errors.New("it sends too many bytes")
	}
	n, err := dst.Write(m.Data)
	asked.Offset += uint64(n)
	return err
}
