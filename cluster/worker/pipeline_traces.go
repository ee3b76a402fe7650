package worker

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// witnessKept is how long a helper keeps its witness for the coordinator that may follow a lost coordinator.
const witnessKept = 15 * time.Second

var errWrongWitness = fault.New(fault.CodeCorrupt, "witness: the traces from the proving group have the wrong digest")

// pullWitness gets a helper's witness from its group. A wrong witness may be the fault of any earlier seat, so
// the second try asks the coordinator.
func (w *Worker) pullWitness(p *part) {
	w.update(func() { w.books.FeedBegan(p.Part) })
	s, err := w.pullWitnessFrom(p, int(p.Crew.Seat)-1)
	if errors.Is(err, errWrongWitness) {
		s, err = w.pullWitnessFrom(p, 0)
	}
	w.update(func() {
		if err != nil && p.ctx.Err() == nil {
			w.failFeed(p, err)
		} else {
			w.endFeed(p, s, err)
		}
	})
}

func (w *Worker) pullWitnessFrom(p *part, seat int) (*spool, error) {
	return w.spoolWitness(p, func(s *spool) error {
		hash := blake3.New()
		if err := w.pull(p, seat, internalv1.Cargo_CARGO_TRACES, p.Attached.Bytes, io.MultiWriter(s, hash)); err != nil {
			return &device.Error{Outcome: device.Orphaned, Code: fault.CodeNoLease, Reason: "the coordinator did not send the traces: " + err.Error()}
		}
		if [32]byte(hash.Sum(nil)) != p.Spec.Witness {
			return errWrongWitness
		}
		return nil
	})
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
