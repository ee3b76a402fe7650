package sim

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// A model of the devices that share a proof: a conductor takes its share of the time, a helper works until
// its conductor has ended or is gone. Their journals have one step.

// crew is what the devices of one attempt have to do with each other.
type crew struct {
	conductor *worker
	life      uint32
	ended     bool
	dismissed bool   // it has ended in order
	liar      uint32 // the seat of a helper whose rows are false
}

// crewOf finds that of a part.
func (w *world) crewOf(p *workerstate.Part) *crew {
	f := workerstate.FenceOf(p.Crew.Seats[0].Fence)
	if w.crews[f] == nil {
		w.crews[f] = &crew{}
	}
	return w.crews[f]
}

// unreached lists the seats that a conductor can't call.
func (w *worker) unreached(p *workerstate.Part) (seats []uint32) {
	for i, seat := range p.Crew.GetSeats() {
		at := slices.IndexFunc(w.w.workers, func(o *worker) bool { return bytes.Equal(o.nodeID[:], seat.Node) })
		if !p.Helps() && (at < 0 || !w.w.workers[at].alive() || !w.w.net.linked(w.node, w.w.workers[at].node)) {
			w.w.hit(seenUnreached)
			seats = append(seats, uint32(i))
		}
	}
	return seats
}

// journal has one result, by a seat.
func journal(right, conducted bool, seat uint32) *internalv1.Journal {
	return &internalv1.Journal{Spoiled: conducted && !right, Entries: []*internalv1.JournalEntry{
		{Name: "commit-trace", Result: fmt.Append(nil, right), Conducted: conducted, Seat: seat},
	}}
}

// run has a device begin a part.
func (w *worker) run(p *workerstate.Part) {
	if a := w.arrivals[p]; a != nil && a.err != nil {
		w.plan(p, ending{err: a.err})
		return
	}
	if p.Crew == nil {
		sp := w.w.spec(p.Job)
		if sp.starts++; sp.starts == 1 && sp.demand.Class == uint8(scheduler.Consensus) {
			w.w.ledger.urgentWaits = append(w.w.ledger.urgentWaits, w.w.now-sp.asked)
		}
		w.plan(p, w.compute(p))
		return
	}
	c, s := w.w.crewOf(p), w.slots[p.Device.Index]
	if !p.Helps() {
		c.conductor, c.life = w, w.life
		e := w.compute(p)
		if e.err == nil {
			e.took = e.took * 6 / 10
		}
		w.plan(p, e)
		return
	}
	if w.w.chance(s.faults.flip) {
		c.liar, w.w.oracle.lied[s.name] = p.Crew.Seat, true
	}
	w.help(p, c, s.round, w.w.now+workerstate.ConductorWait)
}

// help looks from time to time whether there is still a conductor.
func (w *worker) help(p *workerstate.Part, c *crew, round int, calledBy time.Duration) {
	s, o := w.slots[p.Device.Index], c.conductor
	switch {
	case s.round != round: // it was stopped
	case c.dismissed:
		w.plan(p, ending{result: &workerstate.Result{Usage: device.Usage{Journal: journal(c.liar != p.Crew.Seat, false, 0)}}})
	case c.ended, o == nil && w.w.now > calledBy, o != nil && (!o.up || o.life != c.life):
		w.plan(p, failing(0, device.Orphaned))
	case w.w.chance(s.faults.crash / 10):
		w.plan(p, failing(0, device.Crashed))
	default:
		w.after(100*time.Millisecond, func() { w.help(p, c, round, calledBy) })
	}
}

// conclude is the end of a conductor's part, with what its helpers have done to it.
func (w *worker) conclude(p *workerstate.Part, e ending) ending {
	if p.Crew == nil || p.Helps() {
		return e
	}
	c := w.w.crewOf(p)
	if c.ended, c.dismissed = true, e.err == nil; c.dismissed && c.liar != 0 {
		w.w.hit(faultFalseRow)
		return ending{err: &device.Error{Outcome: device.Crashed, Usage: device.Usage{Journal: journal(false, true, c.liar)}}}
	}
	return e
}

// seated says that a crew is granted whole, to different devices, and not while jobs are left waiting.
func (o *oracle) seated(t *term, g scheduler.Grant, step []scheduler.Action) {
	if o.w.hit(seenSplit); g.Resumes {
		o.w.hit(seenTakeOver)
	}
	devices := map[scheduler.DeviceID]bool{}
	for _, a := range step {
		if h, ok := a.(scheduler.Grant); ok && slices.ContainsFunc(g.Crew, func(s scheduler.Seat) bool { return s.Device == h.Device && s.Fence == h.Fence }) {
			devices[h.Device] = true
		}
	}
	v := o.terms[t].View()
	if waiting := v.Queued - v.CallerAbsent - v.Stranded; len(devices) != len(g.Crew) || waiting > 0 && !g.Resumes {
		o.w.violate("%s: %d of %d seats of job %x are granted, and %d jobs wait", t.v.name, len(devices), len(g.Crew), g.Job[:4], waiting)
	}
}

// audited says that only who has lied is blamed.
func (o *oracle) audited(e scheduler.Audited) {
	for _, d := range e.False {
		if o.w.hit(seenBlame); !o.lied[string(d)] {
			o.w.violate("%s is blamed for a row that is not its own", d)
		}
	}
}
