package sim

import (
	"slices"
	"time"
)

// The faults that are aimed at groups.

// groupFaults are drawn by the runs that have groups of long proofs.
var groupFaults = []func(*world){
	(*world).crashCoordinator, (*world).crashHelpers, (*world).cutPeers, (*world).hangDevice, (*world).stopVoters,
}

// hangKind is the way in which a device hangs.
type hangKind uint8

const (
	notHung  hangKind = iota
	stopped           // Its process does not run.
	stepless          // Its process runs, but computes nothing.
)

// hang is the state of a part whose device hangs. The hang ends with the part, or with the repair.
type hang struct {
	kind   hangKind
	since  time.Duration // by the part's clock
	lasted time.Duration // of earlier hangs
}

// runningMembers lists the helpers' parts that devices work on, or else the coordinators' parts.
func (w *world) runningMembers(helpers bool) (list []*member) {
	for _, o := range w.workers {
		for _, s := range o.slots {
			if m := o.members[s.working]; m != nil && m.works() && m.part.IsHelper() == helpers {
				list = append(list, m)
			}
		}
	}
	return list
}

func (w *world) crashCoordinator() {
	if list := w.runningMembers(false); len(list) > 0 {
		w.crashForAWhile(pick(w, list).worker)
	}
}

func (w *world) crashHelpers() {
	if list := w.runningMembers(true); len(list) > 0 {
		for _, m := range someOf(w, list) {
			if m.worker.up {
				w.crashForAWhile(m.worker)
			}
		}
	}
}

// cutPeers separates some or all workers from the other workers. All of them still reach the voters.
func (w *world) cutPeers() {
	all := w.nodes()[len(w.voters):]
	some := all
	if w.chance(0.5) {
		some = someOf(w, all)
	}
	w.hit(seenPeersCut)
	w.tracef("fault: %v reach no other worker", names(some))
	w.later(time.Minute, w.net.sever(some, all, true))
}

// hangDevice lets the device of a coordinator or of a helper hang.
func (w *world) hangDevice() {
	if list := w.runningMembers(w.chance(0.3)); len(list) > 0 {
		pick(w, list).hangs(pick(w, []hangKind{stopped, stepless}))
	}
}

func (m *member) hangs(kind hangKind) {
	w := m.group.w
	m.hang.since, m.hang.kind = m.Clock(), kind
	m.slot.troubled, m.slot.hung = true, true
	m.group.job.mishaps++
	w.hit(seenDeviceHung)
	w.tracef("fault: %s hangs, stopped: %v", m.slot.name, m.hang.kind == stopped)
	w.plan(event{at: w.swarm.healAt, do: func() {
		m.hang = hang{lasted: m.hang.lasted + m.Clock() - m.hang.since}
		m.wake()
	}})
}

// pulse updates the counts of the parts whose processes run, for the next heartbeat.
func (w *worker) pulse() {
	for _, s := range w.slots {
		if m := w.members[s.working]; m != nil && m.hang.kind != stopped {
			m.part.Pulses.Add(1)
			m.part.AwaitedRank.Store(0)
			if m == m.group.lead && m.works() {
				m.part.AwaitedRank.Store(uint32(m.group.proof.Awaited()))
			}
		}
	}
}

// stopVoters stops or crashes all voters for longer than a lease, while a proof is split.
func (w *world) stopVoters() {
	outage := w.between(w.config.Lease, 6*w.config.Lease)
	if len(w.runningMembers(true)) == 0 || w.now+outage > w.swarm.healAt || slices.ContainsFunc(w.voters, func(v *voter) bool { return !v.alive() }) {
		return
	}
	crash := w.chance(0.5)
	w.hit(seenOutage)
	w.tracef("fault: all voters are out for %v, crashed: %v", outage, crash)
	for _, v := range w.voters {
		if !crash {
			v.pause(outage)
			continue
		}
		v.crash(true)
		w.plan(event{at: w.now + outage, do: v.open})
	}
}
