package sim

import (
	"bytes"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler/splitmodel"
)

// A model of the devices that share a proof. This file has the connections between them: the coordinator calls its helpers,
// and each side notices when the other is gone. Package splitmodel has the steps, the owners of the shards and
// the time that a participant needs. It does not use the scheduler's predictions.

const (
	// callRetry is how often a coordinator looks for a helper's grant.
	callRetry = 20 * time.Millisecond
	// coordinatorWait is how long a helper waits for its coordinator's call.
	coordinatorWait = workerstate.PeerTimeout + workerstate.GrantSkew
)

// group is the group of one attempt, from its grant until its coordinator ends.
type group struct {
	w         *world
	job       *spec
	proof     *splitmodel.Proof // Its members are the coordinator and the helpers that it is connected to.
	lead      *member           // nil until the coordinator has its grant
	calls     []dial            // by position
	parts     []*member         // all that were granted
	witnesses []*worker         // that have had the witness in this attempt
	timer     timer

	ending       ending // of the coordinator, if the last step ends
	ended        bool
	dismissed    bool   // it has ended in order
	liar         uint32 // the position of a helper whose rows are false
	invalidProof bool   // a false result has been used
}

// dial is a coordinator's attempt to connect to a participant.
type dial struct {
	began time.Duration
	over  bool
}

// member is the part of one device in a group.
type member struct {
	group  *group
	worker *worker
	life   uint32
	slot   *slot
	part   *workerstate.Part
	timer  timer

	running      bool // its device has begun the part, which has not ended
	called, lost bool // the coordinator has connected to it, and has dropped it
	calledBy     time.Duration
	// silent and leadSilent are since when the coordinator has not heard this helper, and the reverse. They are zero otherwise.
	silent, leadSilent time.Duration
	hang
	splitmodel.Member
}

// addToGroup adds a new part to its group.
func (w *worker) addToGroup(p *workerstate.Part) {
	world := w.w
	f := workerstate.FenceOf(p.Group.Seats[0].Fence)
	s := w.slots[p.Device.Index]
	c := world.groups[f]
	if c == nil {
		sp := world.spec(p.Job)
		c = &group{w: world, job: sp}
		c.proof = splitmodel.New(sp.workFractions(int(p.Group.LogShards)), c)
		c.proof.Open = p.Group.Open
		c.proof.Wire = s.transferTime(sp.demand.SplitProfile.WireBytes)
		world.groups[f] = c
		if len(p.Group.Seats) > 1 && !p.Group.Resumes && !p.Group.Joins { // A takeover now continues this group, even if nobody gets the witness.
			sp.witnesses = nil
		}
	}
	m := &member{group: c, worker: w, life: w.life, slot: s, part: p, calledBy: world.now + coordinatorWait}
	m.Member = splitmodel.Member{Device: m, Rank: int(p.Group.Seat), MaxBlocks: c.job.blocksOn(s), Results: &splitmodel.Results{Fractions: c.proof.Fractions}}
	m.Serial = c.job.serial()
	w.members[p], c.parts = m, append(c.parts, m)
	if !p.IsHelper() {
		c.lead = m
		c.proof.Join(&m.Member)
		c.Wake(0)
	}
}

// workerOf returns the worker of a participant, or nil if the participant has left or its worker was replaced.
func (w *world) workerOf(participant *internalv1.Seat) *worker {
	if at := slices.IndexFunc(w.workers, func(o *worker) bool { return bytes.Equal(o.nodeID[:], participant.Node) }); at >= 0 {
		return w.workers[at]
	}
	return nil
}

// reach returns the worker of a participant if this worker can call it, and otherwise nil.
func (w *worker) reach(participant *internalv1.Seat) *worker {
	if o := w.w.workerOf(participant); o != nil && w.hears(o) {
		return o
	}
	return nil
}

func (w *worker) hears(o *worker) bool { return o.alive() && w.w.net.linked(w.node, o.node) }

// gone reports whether the member's part or process has ended.
func (m *member) gone() bool { return m.life != m.worker.life || m.worker.members[m.part] == nil }

// works reports whether the member's device computes for the group at this moment.
func (m *member) works() bool {
	return m.running && m.slot.working == m.part && m.hang.kind == notHung && m.worker.alive()
}

// begin starts a member's part on its device. The part ends at its time limit, unless the group ends it earlier.
func (m *member) begin() {
	w := m.worker
	c := m.group
	p := m.part
	m.running, m.Whole = true, w.wholeTime(p)
	if c.job.frugal && len(p.Group.Seats) == 1 && !p.Group.Resumes {
		m.Whole = w.w.frugalTime(c.job, m.Whole)
		m.MaxBlocks = c.proof.Fractions.Blocks
	}
	p.Pulses.Add(1)
	course := failing(p.TimeLimit, device.TimeLimit)
	if !p.IsHelper() {
		c.ending = w.compute(p, m.Whole)
		if c.ending.err != nil {
			course = c.ending
		}
	} else {
		if w.w.chance(m.slot.faults.flip) {
			c.liar, w.w.oracle.lied[m.slot.name] = p.Group.Seat, true
		}
		if w.w.chance(m.slot.faults.crash) {
			course = failing(w.w.upTo(m.Whole), device.Crashed)
		}
	}
	w.plan(p, course)
	m.wake()
}

// wake has a member and its coordinator look at the group again.
func (m *member) wake() {
	if m.part.IsHelper() && !m.gone() {
		m.timer.within(m.worker.node, 0, m.follow)
	}
	m.group.Wake(0)
}

// Wake has the coordinator look at the group again after at most that time.
func (c *group) Wake(after time.Duration) {
	if c.lead != nil && !c.ended {
		c.timer.within(c.lead.worker.node, after, c.advance)
	}
}

// leave takes a part out of its group, because the part or its process has ended.
func (m *member) leave() {
	c := m.group
	delete(m.worker.members, m.part)
	m.running = false
	if m != c.lead {
		c.Wake(0)
		return
	}
	c.ended = true
	for _, helper := range c.parts {
		helper.wake()
	}
}

// connect calls the participants that are new, and reports whether the coordinator has stopped waiting for their answers.
func (c *group) connect() (settled bool) {
	w, participants := c.lead.worker, c.lead.part.Participants()
	for len(c.calls) < len(participants) {
		c.calls = append(c.calls, dial{began: c.w.now, over: len(c.calls) == 0})
	}
	settled = true
	for i, participant := range participants {
		call := &c.calls[i]
		call.over = call.over || participant.Left
		if call.over {
			continue
		}
		o := w.reach(participant)
		if o != nil {
			if m := o.members[o.state.HelperPart(w.nodeID, workerstate.FenceOf(participant.Fence))]; m != nil {
				call.over = true
				m.called = true
				c.proof.Join(&m.Member)
				c.readShares()
				continue
			}
		}
		switch waited := c.w.now - call.began; {
		case waited < workerstate.AnswerTimeout:
			settled = false
			c.Wake(max(callRetry, waited/2))
		case waited < workerstate.PeerTimeout:
			c.Wake(min(workerstate.GrantSkew, workerstate.PeerTimeout-waited))
		case o == nil:
			c.giveUp(i)
			w.input(func() { w.state.MarkUnreached(c.lead.part, uint32(i)) })
		default:
			call.over = true
		}
	}
	return settled
}

// giveUp ends the call to a participant whose worker has not answered.
func (c *group) giveUp(rank int) {
	c.w.hit(seenUnreached)
	c.calls[rank].over = true
	c.w.noteUnreached(c.lead.worker, c.w.workerOf(c.lead.part.Participants()[rank]))
}

// dropLost drops the helpers whose stream has ended or timed out, and those that have left the group.
func (c *group) dropLost() {
	participants := c.lead.part.Participants()
	for _, joined := range slices.Backward(c.proof.Members()[1:]) {
		m := joined.Device.(*member)
		heard := c.lead.worker.hears(m.worker)
		if c.w.timedOut(&m.silent, heard) || participants[m.part.Group.Seat].Left || m.gone() && (heard || !m.worker.up) {
			c.w.hit(seenHelperLost)
			c.proof.Leave(joined)
			m.lost = true
			m.wake()
		}
	}
}

// timedOut reports whether a stream has been silent for so long that it breaks. since is the stream's own record.
func (w *world) timedOut(since *time.Duration, heard bool) bool {
	if heard {
		*since = 0
	} else if *since == 0 {
		*since = w.now
	}
	return !heard && w.now-*since >= keepAlive
}

// follow ends a helper's part when its coordinator has dismissed it, or is gone.
func (m *member) follow() {
	w, c := m.worker, m.group
	if !m.works() {
		return
	}
	heard := m.called && (w.hears(c.lead.worker) || !c.lead.worker.up)
	switch {
	case heard && c.dismissed && !m.lost:
		m.end(ending{result: &workerstate.Result{Usage: device.Usage{Journal: journal(m.part.Group, c.liar != m.part.Group.Seat)}}})
	case heard && (c.ended || m.lost), !m.called, w.w.timedOut(&m.leadSilent, heard):
		if left := m.TaskLeft(); left > 0 { // The device reads its link only between two tasks.
			m.timer.within(w.node, left, m.follow)
			return
		}
		m.EndTask()
		w.keepWitness(m.part)
		m.end(failing(0, device.Orphaned))
	default:
		poll, _ := w.w.pace()
		m.timer.within(w.node, poll, m.follow)
	}
}

// end lets a part that its device works on end at once.
func (m *member) end(e ending) {
	m.running, e.took = false, 0
	m.worker.plan(m.part, e)
}

// conclude takes a part that has ended out of its group. It returns the part's ending, with what helpers have done to it.
func (w *worker) conclude(p *workerstate.Part, e ending) ending {
	m := w.members[p]
	if m == nil {
		return e
	}
	c := m.group
	m.leave()
	if p.IsHelper() {
		return e
	}
	for i, call := range c.calls {
		if !call.over && w.w.now-call.began >= workerstate.AnswerTimeout {
			c.giveUp(i)
			w.state.MarkUnreached(p, uint32(i))
		}
	}
	c.dismissed = e.err == nil
	if c.dismissed && c.invalidProof {
		w.w.hit(faultFalseRow)
		c.job.recordCorruptingWorker(m.slot.name, p.Participants()[c.liar].Device)
		return ending{err: &device.Error{Outcome: device.Crashed, Usage: device.Usage{Journal: invalidProofJournal(p.Group, c.liar)}}}
	}
	if c.dismissed {
		e.result.Usage.Wall, e.result.Usage.Journal = w.ran[p], journal(p.Group, true)
	}
	return e
}
