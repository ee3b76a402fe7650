package worker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// The caller of a split attached job feeds only the coordinator. Each helper reads the witness from the seat before
// its own, while that seat is still receiving it. If a seat fails, the helper continues at the seat before that.

const (
	// A sender that waits for more of the witness says so every waitingEvery. A sender that is silent for silentAfter has failed.
	waitingEvery, silentAfter = 2 * time.Second, 10 * time.Second
	// witnessKept is how long a helper keeps its witness for the coordinator that may follow a lost coordinator.
	witnessKept = 15 * time.Second
)

// passWitness sends a part's witness to a later seat of its group, from an offset on.
func (w *Worker) passWitness(ctx context.Context, p *part, offset int64, to Pieces) error {
	to = p.meter.wrap(to, w.cfg.Now)
	buffer, waiting := make([]byte, device.MaxPieceBytes), time.NewTicker(waitingEvery)
	defer waiting.Stop()
	for offset < p.Attached.Bytes {
		w.mu.Lock()
		from, changed := p.arrival.spool, w.changed
		w.mu.Unlock()
		size, grown := from.written()
		piece := buffer[:min(max(size-offset, 0), int64(len(buffer)))]
		if len(piece) == 0 {
			select {
			case <-grown:
				continue
			case <-changed: // a broken feed starts again with a new spool
				continue
			case <-waiting.C:
			case <-p.ctx.Done():
				return fault.New(fault.CodeNoLease, "this worker's part has ended")
			case <-ctx.Done():
				return ctx.Err()
			}
		} else if _, err := from.file.ReadAt(piece, offset); err != nil {
			return fmt.Errorf("reading the traces: %w", err)
		}
		if err := to.Send(&internalv1.Piece{Data: piece}); err != nil {
			return err
		}
		offset += int64(len(piece))
	}
	return nil
}

// pullWitness gets a helper's witness from its group. A wrong witness may be the fault of any earlier seat, so
// the second try asks the coordinator.
func (w *Worker) pullWitness(p *part) {
	w.update(func() { w.books.FeedBegan(p.Part) })
	s, err := w.pullFrom(p, int(p.Crew.Seat)-1)
	if errors.Is(err, errWrongWitness) {
		s, err = w.pullFrom(p, 0)
	}
	w.update(func() {
		if err != nil && p.ctx.Err() == nil {
			w.failFeed(p, err)
		} else {
			w.endFeed(p, s, err)
		}
	})
}

var errWrongWitness = fault.New(fault.CodeCorrupt, "witness: the traces from the proving group have the wrong digest")

func (w *Worker) pullFrom(p *part, seat int) (*spool, error) {
	s, err := w.newSpool(p)
	if err != nil {
		return nil, err
	}
	hash := blake3.New()
	for ; seat >= 0 && p.ctx.Err() == nil; seat-- {
		if err = w.pull(p, p.Crew.Seats[seat], s, hash); err == nil {
			break
		}
		w.cfg.Log.Warn("a participant does not pass the traces on", "device", p.Crew.Seats[seat].Device, "error", err)
	}
	switch {
	case err != nil:
		err = &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not send the traces"}
	case [32]byte(hash.Sum(nil)) != p.Spec.Witness:
		err = errWrongWitness
	default:
		err = seal(s.file)
	}
	if err != nil {
		w.update(func() { p.arrival.spool = nil })
		s.Close()
		return nil, err
	}
	return s, nil
}

// pull appends the rest of the witness to a spool and a hash.
func (w *Worker) pull(p *part, from *internalv1.Seat, s *spool, hash io.Writer) error {
	ctx, cancel := context.WithTimeout(p.ctx, callTimeout)
	l, err := w.cfg.Peers.Conduct(ctx, from)
	if cancel(); err != nil {
		return err
	}
	defer l.Close()
	defer context.AfterFunc(p.ctx, l.Close)()
	silence := time.AfterFunc(silentAfter, l.Close)
	defer silence.Stop()
	size, _ := s.written()
	_ = l.Send(&internalv1.Piece{Seat: from.Fence, Traces: true, Offset: uint64(size)}) // Receive says why not
	for size < p.Attached.Bytes {
		m, err := l.Receive()
		if err != nil {
			return err
		}
		if size += int64(len(m.Data)); size > p.Attached.Bytes {
			return errors.New("it sends more than the witness")
		}
		silence.Reset(silentAfter)
		if _, err := io.MultiWriter(s, hash).Write(m.Data); err != nil {
			return err
		}
	}
	return nil
}

// keptWitness is the witness of a helper whose part has ended without a proof.
type keptWitness struct {
	job   [32]byte
	spool *spool
}

// releaseWitness frees the witness of a part that has ended. The books are locked.
func (w *Worker) releaseWitness(p *part, orphaned bool) {
	a := p.arrival
	if p.arrival.spool, p.arrival.complete = nil, false; !a.complete {
		return // whoever receives it closes it
	}
	if !orphaned || !p.Helps() {
		a.spool.Close()
		return
	}
	kept := keptWitness{p.Job, a.spool}
	w.takeKept(p.Device).spool.Close()
	w.kept[p.Device] = kept
	drop := func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.kept[p.Device] == kept {
			w.takeKept(p.Device).spool.Close()
		}
	}
	ctx, cancel := context.WithTimeout(w.ctx, witnessKept)
	context.AfterFunc(ctx, func() { cancel(); drop() })
}

// takeKept removes the witness that is kept for a device, and returns it or the zero value. The books are locked.
func (w *Worker) takeKept(d *workerstate.Device) keptWitness {
	defer delete(w.kept, d)
	return w.kept[d]
}

// adoptKept gives a new part the witness that is kept for its job. A witness of another job must make room.
func (w *Worker) adoptKept(p *part) {
	w.update(func() {
		if kept := w.takeKept(p.Device); kept.job == p.Job && kept.spool != nil && p.Attached != nil && p.Crew != nil && w.books.AwaitsFeed(p.Part) {
			w.endFeed(p, kept.spool, nil)
		} else {
			kept.spool.Close()
		}
	})
}
