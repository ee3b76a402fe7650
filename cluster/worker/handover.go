package worker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine/handover"
)

// The workers that share a split proof download (pull) the witness from each other. A worker normally serves pulls from
// the memory file that holds its witness. That file costs memory, and is redundant once the worker's device has extended
// the traces, because the extension determines them. A device that is to save memory therefore takes the witness over,
// and the worker closes the file (handOverWitness).
//
// A helper that joins later still needs the witness, so the worker then has the device recompute it (sendFromDevice).
// The inverse transform yields whole columns, while the file stores rows. The device therefore recovers one panel, a
// few adjacent columns, at a time, and the bytes are sent in panel order (see package handover). For example, with rows
// a and b, four columns of 4-byte words, and panels of two columns:
//
//	file order   a0 a1 a2 a3 b0 b1 b2 b3
//	panel order  a0 a1 b0 b1 a2 a3 b2 b3
//
// One row of a panel, such as a2 a3, is called a run. Each message has an Extent, which tells the receiver where its
// runs belong in the file. If the table begins the file, the second panel has Offset 8, Run 8 and Stride 16, in bytes.

// A device lets the pulls that are under way finish before it takes the witness over. It waits for as long as its own
// witness took to arrive (not counting idle gaps), plus handoverTimeout. A slower pull starts again in panel order.
const handoverTimeout = 2 * time.Second

// handOverWitness closes the memory file of a part (a device's work on one job), and records that the device owns the
// witness. It first waits until the pulls from the file have finished, stalled or timed out.
func (w *Worker) handOverWitness(p *part, owned OwnedWitness) {
	w.mu.Lock()
	timeout := handoverTimeout + max(p.witness.fillTime-p.witness.idleTime, 0)
	w.mu.Unlock()
	ctx, cancel := context.WithTimeout(p.ctx, timeout)
	defer cancel()
	ctx, stop := untilStalled(ctx, &p.piecesSent, p.peerTimeout)
	defer stop()
	w.await(ctx, func() bool { return p.activePulls == 0 })
	w.update(func() {
		if witness := &p.witness; witness.complete { // releaseWitness clears this if the part has ended during the wait.
			witness.spool.Close()
			witness.spool, witness.owned = nil, owned
			p.UnpredictedBytes = 0
		}
	})
}

// sendFromDevice sends the rest of a witness that the part's device has taken over. The device holds one panel at a time,
// so the pulls of a part take turns, each for a whole panel.
func (s *witnessSender) sendFromDevice(ctx context.Context, owned OwnedWitness, size int64) error {
	for s.panelOffset < size {
		if err := s.lockPanel(ctx); err != nil {
			return err
		}
		err := s.sendPanelFromDevice(ctx, owned, size)
		s.unlockPanel()
		if err != nil {
			return err
		}
	}
	return s.to.Send(&internalv1.Piece{Last: true})
}

// lockPanel waits for this pull's turn, and keeps the receiver from timing out meanwhile. If it returns an error, the
// lock is not held.
func (s *witnessSender) lockPanel(ctx context.Context) error {
	var lockErr error
	sendErr := s.withKeepAlive(ctx, func(ctx context.Context) {
		select {
		case s.part.panelLock <- struct{}{}:
		case <-ctx.Done():
			lockErr = ctx.Err()
		}
	})
	if sendErr != nil {
		if lockErr == nil {
			s.unlockPanel()
		}
		return sendErr
	}
	return lockErr
}

func (s *witnessSender) unlockPanel() { <-s.part.panelLock }

// sendPanelFromDevice sends the rest of one panel. If it returns an error, the receiver turns to another participant.
func (s *witnessSender) sendPanelFromDevice(ctx context.Context, owned OwnedWitness, size int64) error {
	for continues := true; continues; {
		piece, err := s.recoverPiece(ctx, owned, size)
		if err != nil {
			return fmt.Errorf("the device does not give the witness: %w", err)
		}
		err = s.sendPanels(piece)
		clear(piece.Data) // The witness may be secret, so wipe this copy.
		if err != nil {
			return err
		}
		continues = piece.Continues
	}
	return nil
}

// recoverPiece asks the device for the piece at s.panelOffset, and checks the answer.
//
// A device cannot answer while it extends a matrix, so the wait for a piece has no fixed timeout. It fails if the device
// is paused or lost, or if the device's Pulses (periodic signs of life) stop for peerTimeout.
func (s *witnessSender) recoverPiece(ctx context.Context, owned OwnedWitness, size int64) (handover.Piece, error) {
	var piece handover.Piece
	var err error
	sendErr := s.withKeepAlive(ctx, func(ctx context.Context) {
		ctx, cancel := untilStalled(ctx, &s.part.Pulses, s.part.peerTimeout)
		defer cancel()
		piece, err = owned.Recover(ctx, s.panelOffset)
	})
	if sendErr != nil {
		return handover.Piece{}, sendErr
	}
	// sendPanels needs whole runs within the witness, each of which fits one message.
	misplaced := err == nil && !piece.Fits(len(piece.Data), size)
	if misplaced || piece.Run > device.MaxPieceBytes {
		return piece, errors.New("its answer lies outside the witness")
	}
	return piece, err
}

// withKeepAlive runs wait, and meanwhile sends empty pieces so that the receiver does not time out. If such a send
// fails, it cancels wait's context and returns the send's error. It never returns before wait has returned.
func (s *witnessSender) withKeepAlive(ctx context.Context, wait func(context.Context)) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		wait(ctx)
	}()
	for {
		select {
		case <-done:
			return nil
		case <-time.After(keepAliveInterval):
		}
		if err := s.to.Send(&internalv1.Piece{}); err != nil {
			cancel()
			<-done
			return err
		}
	}
}

// sendPanels sends bytes that are in panel order, in messages of whole runs, and advances s.panelOffset. p.Run must be
// between 1 and device.MaxPieceBytes.
func (s *witnessSender) sendPanels(p handover.Piece) error {
	runsPerMessage := device.MaxPieceBytes / p.Run
	for data := range slices.Chunk(p.Data, int(runsPerMessage*p.Run)) {
		extent := &internalv1.Extent{Offset: p.Offset, Run: p.Run, Stride: p.Stride}
		if err := s.to.Send(&internalv1.Piece{Data: data, Extent: extent}); err != nil {
			return err
		}
		p.Extent = p.Skip(int64(len(data))) // Advance Offset to the next run's place in the file.
		s.panelOffset += int64(len(data))
	}
	return nil
}
