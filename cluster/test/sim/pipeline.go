package sim

import (
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
)

// A model of how the traces of an attached job pass through its group. See cluster/worker/pipeline.go.

const (
	// sourceWait is how long a helper looks for an earlier seat that has its part.
	sourceWait = 10 * time.Second
	// witnessKept is how long a helper keeps the traces for the next coordinator.
	witnessKept = 15 * time.Second
)

// keptWitness is what a device has left of a helper's part.
type keptWitness struct {
	job   [32]byte
	life  uint32
	until time.Duration
}

// fetchAttached begins to get the traces of a new part.
func (w *worker) fetchAttached(p *workerstate.Part) {
	s := w.slots[p.Device.Index]
	kept := s.kept
	w.arrivals[p], s.kept = &arrival{}, keptWitness{}
	switch {
	case p.Crew != nil && kept.job == p.Job && kept.life == w.life && w.w.now < kept.until && w.books.AwaitsFeed(p):
		w.w.hit(seenKeptTraces)
		w.books.FeedBegan(p)
		w.after(0, func() { w.endFeed(p) })
	case p.Helps():
		w.books.FeedBegan(p)
		w.after(feedStep, func() { w.pull(p, w.w.now+sourceWait) })
	default:
		w.awaitFeed(p)
	}
}

// pull waits until the nearest earlier seat that answers has the traces.
func (w *worker) pull(p *workerstate.Part, until time.Duration) {
	if w.arrivals[p] == nil {
		return
	}
	switch a := w.source(p); {
	case a != nil && a.complete:
		w.w.hit(seenTracesPassed)
		w.endFeed(p)
	case a != nil:
		w.after(feedStep, func() { w.pull(p, w.w.now) })
	case w.w.now < until:
		w.after(feedStep, func() { w.pull(p, until) })
	default:
		w.arrivals[p].err = &device.Error{Outcome: device.Orphaned}
		w.input(func() { w.books.FeedFailed(p); w.books.Fetched(p, nil) })
	}
}

// source is the arrival at the nearest earlier seat that a helper can read from, or nil.
func (w *worker) source(p *workerstate.Part) *arrival {
	for seat := int(p.Crew.Seat) - 1; seat >= 0; seat-- {
		at := p.Crew.Seats[seat]
		if o := w.reach(at); o != nil {
			if from := o.books.Source(w.nodeID, workerstate.FenceOf(at.Fence)); from != nil && o.ended[from] == 0 && o.arrivals[from].err == nil {
				return o.arrivals[from]
			}
		}
	}
	return nil
}

// endFeed gives a part its traces, unless it has ended.
func (w *worker) endFeed(p *workerstate.Part) {
	if a := w.arrivals[p]; a != nil {
		a.complete = true
		w.input(func() { w.books.Fed(p); w.books.Fetched(p, nil) })
	}
}

// keepWitness is for a part that ends without a proof.
func (w *worker) keepWitness(p *workerstate.Part) {
	if a := w.arrivals[p]; a != nil && a.complete && p.Helps() && w.ended[p] == 0 {
		w.slots[p.Device.Index].kept = keptWitness{p.Job, w.life, w.w.now + witnessKept}
	}
}
