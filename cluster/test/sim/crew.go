package sim

import (
	"bytes"
	"fmt"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// A model of the devices that share a proof: a conductor takes its share of the time, a helper works until
// its conductor has ended or is gone. Their journals have one step, which all of them repeat if the proof is invalid.

// crew is what the devices of one attempt have to do with each other.
type crew struct {
	conductor *worker
	life      uint32
	ended     bool
	dismissed bool   // it has ended in order
	liar      uint32 // the seat of a helper whose rows are false
	// By seat, for a job with a shape: whether the conductor has heard from the helper, and whether it has lost it.
	heard, lost [seatsMost]bool
}

// groupStep is how often the participants of a job with a shape look for each other.
const groupStep = 500 * time.Millisecond

// crewOf finds that of a part.
func (w *world) crewOf(p *workerstate.Part) *crew {
	f := workerstate.FenceOf(p.Crew.Seats[0].Fence)
	if w.crews[f] == nil {
		w.crews[f] = &crew{}
	}
	return w.crews[f]
}

// reach returns the worker of a seat if this worker can call it, and otherwise nil.
func (w *worker) reach(seat *internalv1.Seat) *worker {
	at := slices.IndexFunc(w.w.workers, func(o *worker) bool { return bytes.Equal(o.nodeID[:], seat.Node) })
	if at < 0 || !w.w.workers[at].alive() || !w.w.net.linked(w.node, w.w.workers[at].node) {
		return nil
	}
	return w.w.workers[at]
}

// unreached lists the seats that a conductor can't call.
func (w *worker) unreached(p *workerstate.Part) (seats []uint32) {
	for i, seat := range p.Crew.GetSeats() {
		if !p.Helps() && w.reach(seat) == nil {
			w.w.hit(seenUnreached)
			seats = append(seats, uint32(i))
		}
	}
	return seats
}

// journal has the result that its writer has computed itself. The step depends on how the proof is divided.
func journal(c *internalv1.Crew, right bool) *internalv1.Journal {
	result := []byte("right")
	if !right {
		result = fmt.Append(nil, "false on ", c.Seats[c.Seat].Device)
	}
	return &internalv1.Journal{Entries: []*internalv1.JournalEntry{{Name: "commit-trace", Step: fmt.Append(nil, c.LogShards), Result: result, Conducted: c.Seat == 0}}}
}

// spoiledJournal is a conductor's. It has the liar's result, and then the conductor's own.
func spoiledJournal(c *internalv1.Crew, liar uint32) *internalv1.Journal {
	j := journal(c, true)
	lie := &internalv1.JournalEntry{Name: "commit-trace", Step: j.Entries[0].Step, Result: []byte("false"), Conducted: true, Seat: liar}
	j.Spoiled, j.Entries = true, slices.Insert(j.Entries, 0, lie)
	return j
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
		sp := w.w.spec(p.Job)
		switch repeated := float64(sp.demand.Shape.Repeated) / fsm.WholeTime; {
		case e.err != nil:
		case sp.shaped():
			e.took = time.Duration(float64(e.took) * (repeated + (1-repeated)/float64(len(p.Crew.Seats))))
		default:
			e.took = e.took * 6 / 10
		}
		if w.plan(p, e); sp.shaped() {
			w.conduct(p, c, s.round, w.w.now+workerstate.ConductorWait)
		}
		return
	}
	if w.w.chance(s.faults.flip) {
		c.liar, w.w.oracle.lied[s.name] = p.Crew.Seat, true
	}
	w.help(p, c, s.round, w.w.now+workerstate.ConductorWait)
}

// conduct looks from time to time which helpers are left. It gives up if the group holds less than half of the blocks.
func (w *worker) conduct(p *workerstate.Part, c *crew, round int, calledBy time.Duration) {
	s, sp := w.slots[p.Device.Index], w.w.spec(p.Job)
	if s.round != round || c.ended {
		return
	}
	room := sp.room(uint64(s.memory))
	for i, seat := range p.Crew.Seats[1:] {
		var helper *workerstate.Part
		o := w.reach(seat)
		if o != nil {
			helper = o.books.Seat(w.nodeID, workerstate.FenceOf(seat.Fence))
		}
		switch {
		case c.lost[i+1]:
		case helper != nil && o.ended[helper] == 0:
			c.heard[i+1], room = true, room+sp.room(uint64(helper.Device.MemoryBytes))
		case o != nil && !c.heard[i+1] && w.w.now < calledBy: // Its grant may be on the way.
			room += int(sp.demand.Shape.Blocks)
		default:
			w.w.hit(seenHelperLost)
			c.lost[i+1] = true
		}
	}
	if 2*room < int(sp.demand.Shape.Blocks) {
		w.w.hit(seenTooFew)
		w.plan(p, failing(0, device.Declined))
		return
	}
	w.after(groupStep, func() { w.conduct(p, c, round, calledBy) })
}

// help looks from time to time whether there is still a conductor.
func (w *worker) help(p *workerstate.Part, c *crew, round int, calledBy time.Duration) {
	s, o, step := w.slots[p.Device.Index], c.conductor, 100*time.Millisecond
	if w.w.spec(p.Job).shaped() {
		step = groupStep
	}
	switch lost := c.lost[p.Crew.Seat]; {
	case s.round != round: // it was stopped
	case c.dismissed && !lost:
		w.plan(p, ending{result: &workerstate.Result{Usage: device.Usage{Journal: journal(p.Crew, c.liar != p.Crew.Seat)}}})
	case c.ended, lost, o == nil && w.w.now > calledBy, o != nil && (!o.up || o.life != c.life):
		w.keepWitness(p)
		w.plan(p, failing(0, device.Orphaned))
	case w.w.chance(s.faults.crash / 10):
		w.plan(p, failing(0, device.Crashed))
	default:
		w.after(step, func() { w.help(p, c, round, calledBy) })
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
		return ending{err: &device.Error{Outcome: device.Crashed, Usage: device.Usage{Journal: spoiledJournal(p.Crew, c.liar)}}}
	}
	if c.dismissed {
		e.result.Usage.Journal = journal(p.Crew, true)
	}
	return e
}
