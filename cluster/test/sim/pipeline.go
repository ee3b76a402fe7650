package sim

import (
	"slices"
	"time"

	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler/splitmodel"
)

// A model of how a witness passes through a group. See cluster/worker/pipeline.go.

// sourceWait is how long a helper looks for a participant that has its part.
const sourceWait = 10 * time.Second

// keptWitness is what a device has left of a helper's part.
type keptWitness struct {
	job     [32]byte
	life    uint32
	until   time.Duration
	results *splitmodel.Results
}

// keeps reports whether the part's device still has what an earlier part of its job has left.
func (w *worker) keeps(p *workerstate.Part) bool {
	kept := w.slots[p.Device.Index].kept
	return p.Group != nil && kept.job == p.Job && kept.life == w.life && w.w.now < kept.until
}

// keptResults returns the results with which a part of a group begins.
func (w *worker) keptResults(p *workerstate.Part, shape splitmodel.WorkFractions) *splitmodel.Results {
	if r := w.slots[p.Device.Index].kept.results; w.keeps(p) && p.Group.Resumes && r.Fractions == shape {
		return r
	}
	return &splitmodel.Results{Fractions: shape}
}

// keepWitness is for a part that ends without a proof.
func (w *worker) keepWitness(p *workerstate.Part) {
	if m, a := w.members[p], w.arrivals[p]; m != nil && a != nil && a.complete && p.IsHelper() {
		m.slot.kept = keptWitness{p.Job, w.life, w.w.now + workerstate.TakeoverWait, m.Results}
	}
}

// fetch begins to get the witness of a new part.
func (w *worker) fetch(p *workerstate.Part) {
	if p.Group != nil {
		w.addToGroup(p)
	}
	w.arrivals[p] = &arrival{}
	w.getWitness(p)
}

// getWitness first waits until the device has left an earlier part whose work this part resumes.
func (w *worker) getWitness(p *workerstate.Part) {
	if w.arrivals[p] == nil {
		return
	}
	if old := p.Device.Running(); p.Group.GetResumes() && old != nil && old.Job == p.Job {
		w.after(feedStep, func() { w.getWitness(p) })
		return
	}
	if m := w.members[p]; m != nil {
		m.Results = w.keptResults(p, m.Fractions)
	}
	kept := w.keeps(p)
	w.slots[p.Device.Index].kept = keptWitness{}
	switch {
	case p.Attached != nil && kept && w.state.AwaitsFeed(p):
		w.w.hit(seenKeptTraces)
		w.state.FeedBegan(p)
		w.after(0, func() { w.endFeed(p) })
	case p.Attached != nil && p.IsHelper(), p.Group.GetJoins():
		if p.Attached != nil {
			w.state.FeedBegan(p)
		}
		end := w.w.now // The first participants get the traces while the coordinator does.
		if p.Group.Joins {
			end += w.slots[p.Device.Index].transferTime(w.w.spec(p.Job).statement.WitnessBytes)
		}
		w.after(feedStep, func() { w.pull(p, end, w.w.now+sourceWait) })
	case p.NeedsKeptWitness():
		w.after(0, func() {
			if w.arrivals[p] != nil {
				w.failFeed(p, workerstate.ErrWitnessLost.Code)
			}
		})
	case p.Attached != nil:
		w.awaitFeed(p)
	default:
		w.after(w.w.upTo(20*time.Millisecond), func() { w.endFeed(p) })
	}
}

// pull reads the witness from another participant. The transfer is complete at end, if the source has the whole witness by then.
func (w *worker) pull(p *workerstate.Part, end, until time.Duration) {
	if w.arrivals[p] == nil {
		return
	}
	switch a := w.source(p); {
	case a != nil && a.complete && w.w.now >= end:
		w.w.hit(seenTracesPassed)
		w.endFeed(p)
	case a != nil:
		w.after(feedStep, func() { w.pull(p, end, w.w.now) })
	case w.w.now < until:
		w.after(feedStep, func() { w.pull(p, end+feedStep, until) })
	default:
		w.arrivals[p].err = &device.Error{Outcome: device.Orphaned}
		w.input(func() { w.state.FeedFailed(p); w.state.FetchDone(p) })
	}
}

// source is the arrival at the nearest earlier participant that a helper can read from, or nil.
func (w *worker) source(p *workerstate.Part) *arrival {
	for _, at := range slices.Backward(p.Participants()[:p.Group.Seat]) {
		if o := w.reach(at); o != nil {
			if a := o.arrivals[o.state.PartForPeer(w.nodeID, workerstate.FenceOf(at.Fence))]; a != nil && a.err == nil {
				return a
			}
		}
	}
	return nil
}

// endFeed gives a part its witness, unless it has ended.
func (w *worker) endFeed(p *workerstate.Part) {
	a := w.arrivals[p]
	if a == nil {
		return
	}
	if m := w.members[p]; m != nil {
		w.w.oracle.checkWitnesses(m)
	}
	a.complete = true
	if p.Attached != nil {
		w.state.FeedDone(p)
	}
	w.awaitCall(p)
}

// awaitCall lets a part that has its witness begin. A helper first waits for its coordinator's call.
func (w *worker) awaitCall(p *workerstate.Part) {
	if w.arrivals[p] == nil {
		return
	}
	w.input(func() {
		if m := w.members[p]; p.IsHelper() && !m.called && w.w.now < m.calledBy {
			w.after(max(callRetry, (coordinatorWait-m.calledBy+w.w.now)/2), func() { w.awaitCall(p) })
		} else {
			w.state.FetchDone(p)
		}
	})
}
