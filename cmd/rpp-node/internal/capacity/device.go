package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/prover/engine"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
	"rpp-node/scheduler/splitmodel"
)

// device models a worker that has one device. It runs its parts in the order of their grants, except that it skips a
// part whose traces have not arrived yet.
type device struct {
	deviceLifetime
	run       *run
	id        scheduler.DeviceID
	worker    scheduler.WorkerID
	running   *part
	paused    *part // This part waits while the running part pre-empts it.
	former    *part // This is the last revoked helper, whose results a takeover can use.
	queue     []*part
	reporting []*part       // These parts have ended, but the leader has not received their reports.
	mail      time.Duration // The last message arrives at this time, and no later message overtakes it.

	downloadsEnd time.Duration // The last download of stored traces ends at this time.

	stepEnds  time.Duration // The former part ends its last request at this time.
	reclaimAt time.Time     // A notice has announced the device's loss for this time, unless it is zero.
	losses    uint64        // It counts the device's losses, so that post can drop older messages.
	absent    bool          // The device has been lost, and its replacement has not joined yet.
}

// part is the work of one device for one job: a whole proof, or one participant's work in a split.
type part struct {
	scheduler.Grant
	job    *job
	device *device
	whole  time.Duration // The device would need this time to make the proof alone.
	fed    bool          // The device has received the witness.
	// The part last began or continued at the time since, and had run for the time ran before that.
	ran, since time.Duration

	group  *group // It is nil if no other device can join the proof.
	member splitmodel.Member
	host   costmodel.Host
}

func (p *part) helps() bool { return len(p.Participants) > 0 && p.Participants[0].Fence != p.Fence }

// way returns the time that one message between the leader and the worker takes. The job's transit time covers both the
// grant and the report.
func (p *part) way() time.Duration { return min(p.job.transit.Duration(), longTimeout/4) / 2 }

func (r *run) hire(s deviceLifetime) *device {
	name := fmt.Sprintf("%06d", len(r.devices))
	d := &device{deviceLifetime: s, run: r, id: scheduler.DeviceID(name + "/0"), worker: scheduler.WorkerID(name)}
	r.devices, r.named[d.id] = append(r.devices, d), d
	r.changes = max(r.changes, s.from+longTimeout/4)
	r.at(s.from, d.join)
	if s.until > 0 {
		r.at(s.until, func() { r.step(scheduler.Drain{Worker: d.worker, On: true}) })
		r.at(s.until+longTimeout, func() { r.step(scheduler.WorkerLost{Worker: d.worker, Dead: true}) })
	}
	return d
}

func (d *device) join() {
	d.run.step(scheduler.WorkerJoined{
		Worker: d.worker, Process: d.losses, NoSplits: !d.splits, Plans: costmodel.AllPlans, Devices: []scheduler.Device{d.offer(d.id, d.run.jobKinds)},
		RelayTime: d.relayTime,
	})
}

func (d *device) post(after time.Duration, do func()) {
	d.mail = max(d.mail, d.run.now+after)
	losses := d.losses
	d.run.at(d.mail, func() {
		if d.losses == losses {
			do()
		}
	})
}

func (d *device) granted(g scheduler.Grant) {
	r := d.run
	p := &part{Grant: g, job: r.jobs[g.Job], device: d}
	t := &d.times[p.job.jobKind]
	p.whole = duration(t.mean)
	if r.randomness.service {
		p.whole = duration(t.draw(p.job.quantile, r.off))
	}
	if len(g.Participants) <= 1 && engine.ModeBits(g.Plan.Mode).Frugal() {
		p.whole = splitmodel.FrugalTime(p.whole)
	}
	p.host = d.host(p.job.job.Cells, t.mean)
	feed := t.feedTo(len(g.Participants), &p.job.job, p.host.RelayRate(r.bandwidth()))
	if g.Participants != nil {
		r.addToGroup(p)
		feed = p.witnessSeconds(feed)
	}
	transfer := time.Duration(min(feed, proofMax.Seconds()) * 1e9)
	fedAt := r.now + p.way() + transfer
	if transfer > 0 && p.job.job.AttachedBytes == 0 {
		// The scheduler grants one attached job at a time, but the downloads of queued jobs share the worker's link.
		fedAt = max(fedAt, d.downloadsEnd+transfer)
		d.downloadsEnd = fedAt
	}
	r.changes = max(r.changes, r.now+longTimeout/4)
	d.post(p.way(), func() {
		if d.queue = append(d.queue, p); fedAt <= r.now {
			d.receive(p)
			return
		}
		r.at(fedAt, func() { d.receive(p) })
		d.await(p)
	})
}

// receive ends the wait for a part's witness.
func (d *device) receive(p *part) {
	p.fed = true
	if d.begin(); p.job.job.AttachedBytes > 0 {
		d.beat()
	}
}

// await sends heartbeats while a part waits for its traces, so that a long feed does not let the lease expire.
func (d *device) await(p *part) {
	d.run.after(longTimeout/4, func() {
		if !p.fed && slices.Contains(d.queue, p) {
			d.beat()
			d.run.rollCall()
			d.await(p)
		}
	})
}

func (d *device) occupied() bool {
	return d.absent || d.running != nil || len(d.queue)+len(d.reporting) > 0
}

// revoking is the time that a Revoke and its answer take. It must not be zero, because the virtual clock would then
// stand still while the scheduler moves a part back and forth.
const revoking = time.Millisecond

func (d *device) revoked(a scheduler.Revoke) {
	d.post(revoking, func() {
		p := d.find(a.Fence)
		started := p != nil && p.Running() || slices.ContainsFunc(d.reporting, func(p *part) bool { return p.Fence == a.Fence })
		if p != nil && !(started && a.IfUnstarted) {
			if p.helps() && p.fed {
				d.keep(p)
			}
			d.remove(p)
		}
		d.run.step(scheduler.Dropped{Worker: d.worker, Fence: a.Fence, Started: started})
	})
}

// keep saves the results of a helper for a takeover. If the helper's coordinator is gone, the helper first finishes its
// current request, which delays the takeover.
func (d *device) keep(p *part) {
	d.former = p
	if d.run.groups[p.Participants[0].Fence] == nil && p.Answers() {
		d.stepEnds = d.run.now + p.member.TaskLeft()
		p.member.EndTask()
	}
}

// find returns the unfinished part with that fence, or nil.
func (d *device) find(f scheduler.Fence) *part {
	for _, p := range append([]*part{d.running, d.paused}, d.queue...) {
		if p != nil && p.Fence == f {
			return p
		}
	}
	return nil
}

// remove takes a part off the device and out of its group. The paused part then continues, or the next part begins.
func (d *device) remove(p *part) {
	d.queue = slices.DeleteFunc(d.queue, func(q *part) bool { return q == p })
	switch p {
	case d.paused:
		d.paused = nil
	case d.running:
		d.switchTo(d.paused)
		d.paused = nil
	}
	if p.group != nil {
		p.group.leave(p)
	}
	d.run.review()
	d.begin()
}

// begin starts the next part if the device is free, and a part that pre-empts even if it is not.
func (d *device) begin() {
	next := slices.IndexFunc(d.queue, func(p *part) bool { return p.fed && p.Preempts })
	if next < 0 && d.running == nil {
		next = slices.IndexFunc(d.queue, func(p *part) bool { return p.fed })
	}
	if next < 0 || d.running != nil && d.running.Preempts {
		return
	}
	p := d.queue[next]
	d.queue = slices.Delete(d.queue, next, next+1)
	if !p.job.begun {
		p.job.begun = true
		d.run.tally.wait(-1)
	}
	d.paused = d.running
	d.pulse(p)
	d.switchTo(p)
}

// switchTo stops the clock of the running part, and lets the device work on p, which may be nil.
func (d *device) switchTo(p *part) {
	r := d.run
	if old := d.running; old != nil {
		old.ran = old.Clock()
		r.tally.busy += (r.now - old.since).Seconds()
	}
	d.running = p
	if p == nil {
		return
	}
	p.since = r.now
	if p.group != nil {
		p.group.Wake(0)
		return
	}
	r.after(p.whole-p.ran, func() {
		if d.running == p && p.Clock() >= p.whole {
			d.report(p.Fence, scheduler.Proved)
		}
	})
}

func (d *device) report(f scheduler.Fence, o scheduler.Outcome) {
	r, p := d.run, d.find(f)
	if p == nil {
		return
	}
	e := scheduler.Report{
		Worker: d.worker, Device: d.id, Job: p.Job, Fence: f, Outcome: o, ProofDigest: p.Job, Wall: p.Clock(), Cells: p.job.job.Cells,
	}
	if p.group != nil && len(p.group.parts) > 1 {
		e.LinkRate = r.linkRate
	}
	d.reporting = append(d.reporting, p)
	d.remove(p)
	r.after(p.way(), func() {
		if !slices.Contains(d.reporting, p) { // The worker is lost.
			return
		}
		d.reporting = slices.DeleteFunc(d.reporting, func(q *part) bool { return q == p })
		r.step(e)
		r.rollCall()
	})
}

// pulse sends heartbeats while a part runs. The first follows after a second, and the interval then grows with the
// part's running time, because further heartbeats tell the scheduler nothing new.
func (d *device) pulse(p *part) {
	d.run.after(min(max(time.Second, p.Clock()), longTimeout/4), func() {
		if p.Running() {
			d.beat()
			d.run.rollCall()
			d.pulse(p)
		}
	})
}

func (d *device) beat() {
	if d.absent {
		return
	}
	s := scheduler.DeviceState{Device: d.id}
	if p := cmp.Or(d.paused, d.running); p != nil {
		s.Running = p.Fence
		s.RunningFor = p.Clock()
		s.Pulses = uint64(d.run.now) // No device hangs here, so both counters always grow.
		s.Steps = s.Pulses
	}
	waiting := slices.Concat(d.reporting, d.queue)
	if d.paused != nil {
		waiting = append(waiting, d.running)
	}
	for _, p := range waiting {
		if s.Waiting = append(s.Waiting, p.Fence); p.fed && p.job.job.AttachedBytes > 0 {
			s.Fed = append(s.Fed, p.Fence)
		}
	}
	d.run.step(scheduler.Heartbeat{Worker: d.worker, Devices: []scheduler.DeviceState{s}, Draining: !d.reclaimAt.IsZero(), ReclaimAt: d.reclaimAt})
}
