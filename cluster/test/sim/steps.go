package sim

import (
	"time"

	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler/splitmodel"
)

// A group is the host of a splitmodel.Proof, and its members are that model's devices.

// advance is the coordinator's loop. It runs whenever a task may be due, and whenever something happens to a participant.
func (c *group) advance() {
	if c.ended {
		return
	}
	if settled := c.connect(); !c.lead.works() || !c.proof.Begun() && !settled { // The worker calls, whatever its device does.
		return
	}
	c.dropLost()
	members := len(c.proof.Members())
	if !c.proof.Begun() {
		c.readShares()
		c.proof.Begin(c.lead.part.Group.Resumes || members < len(c.calls))
	}
	state := c.proof.Advance(c.w.now)
	c.reportWork()
	switch {
	case state == splitmodel.Finished:
		if c.ending.err == nil { // Otherwise its device fails at the time that was drawn for it.
			c.lead.end(c.ending)
		}
	case state == splitmodel.GivenUp:
		c.w.hit(seenTooFew)
		c.lead.end(failing(0, device.Declined))
	case state == splitmodel.LacksMemory, members > 1:
		poll, _ := c.w.pace()
		c.Wake(poll)
	}
}

// reportWork gives the coordinator's heartbeats the fractions of the proof that are done, and that have begun.
func (c *group) reportWork() {
	const millionths = 1e6
	step, left := c.proof.Progress()
	begun := 0.0
	for k := range step + 1 {
		begun += c.proof.Fractions.EvenPart(k, 1)
	}
	done := max(begun-left*c.proof.Fractions.EvenPart(step, 1), 0)
	c.lead.part.SetProgress(uint32(done*millionths), uint32(begun*millionths), c.lead.worker.wall())
}

// readShares takes the shares from the leader's list of participants. A coordinator does so only when it admits a helper.
func (c *group) readShares() {
	for _, m := range c.proof.Members() {
		m.Share = max(int(c.lead.part.Participants()[m.Rank].Shards), 1)
	}
}

func (m *member) countStep() { m.part.SetSteps(m.part.Steps()+1, m.worker.wall()) }

// Observe counts the steps that heartbeats report, and notes the use of a false result.
func (c *group) Observe(e splitmodel.Event, m *splitmodel.Member) {
	switch e {
	case splitmodel.TaskDone:
		m.Device.(*member).countStep()
	case splitmodel.ResultUsed:
		c.invalidProof = c.invalidProof || m.Rank > 0 && m.Rank == int(c.liar)
		c.lead.countStep()
	case splitmodel.ShardsStolen:
		c.w.hit(seenShardMoved)
	case splitmodel.ShardHedged:
		c.w.hit(seenShardHedged)
	}
}

func (m *member) Running() bool     { return m.running }
func (m *member) Answers() bool     { return m.works() && m.group.lead.worker.hears(m.worker) }
func (m *member) Slowdown() float64 { return m.slot.slow }

// Clock is how long the member's device has worked on its part.
func (m *member) Clock() time.Duration {
	ran := m.worker.ran[m.part] - m.hang.lasted
	if m.slot.working == m.part {
		ran += m.group.w.now - m.slot.since
	}
	return ran
}
