package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/scheduler"
)

// device is a worker with one device, which does its parts in the order of their grants. A part whose traces are
// still on their way lets the others pass.
type device struct {
	*model
	run       *run
	id        scheduler.DeviceID
	worker    scheduler.WorkerID
	running   *part
	queue     []*part
	reporting []*part       // done, and their reports on the way
	mail      time.Duration // when the last message to it arrives: none overtakes another
}

type part struct {
	scheduler.Grant
	job         *job
	share       float64 // of the whole proof's time
	seats       int     // of a conductor: how many still work on it
	fed         bool    // the device has the witness
	began, ends time.Duration
}

func (p *part) helps() bool { return len(p.Crew) > 0 && p.Crew[0].Fence != p.Fence }

// way is what the grant takes, and the report.
func (p *part) way() time.Duration { return min(p.job.transit.Duration(), patience/4) / 2 }

func (r *run) hire(s stint) {
	name := fmt.Sprintf("%06d", len(r.devices))
	d := &device{model: s.model, run: r, id: scheduler.DeviceID(name + "/0"), worker: scheduler.WorkerID(name)}
	r.devices, r.named[d.id] = append(r.devices, d), d
	r.changes = max(r.changes, s.from+patience/4)
	r.at(s.from, func() {
		r.step(scheduler.WorkerJoined{Worker: d.worker, NoSplits: !d.splits, NoJoins: true, Devices: []scheduler.Device{d.offer(d.id, r.shapes)}})
	})
	if s.until > 0 {
		r.at(s.until, func() { r.step(scheduler.Drain{Worker: d.worker, On: true}) })
		r.at(s.until+patience, func() { r.step(scheduler.WorkerLost{Worker: d.worker, Dead: true}) })
	}
}

func (d *device) post(after time.Duration, do func()) {
	d.mail = max(d.mail, d.run.now+after)
	d.run.at(d.mail, do)
}

func (d *device) granted(g scheduler.Grant) {
	r := d.run
	p := &part{Grant: g, job: r.jobs[g.Job], share: cmp.Or(r.scheduler.Share(g.Fence), 1), seats: len(g.Crew)}
	if !p.helps() && p.seats > 0 {
		p.job.coordinator = p
	}
	feed := d.times[p.job.shape].feedTo(p.seats, &p.job.job, r.limits.SplitBytes)
	fedAt := r.now + p.way() + time.Duration(min(feed, proofMax.Seconds())*1e9)
	r.changes = max(r.changes, r.now+patience/4)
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

// await keeps the lease of a part whose feed is long.
func (d *device) await(p *part) {
	d.run.after(patience/4, func() {
		if !p.fed && slices.Contains(d.queue, p) {
			d.beat()
			d.run.rollCall()
			d.await(p)
		}
	})
}

func (d *device) occupied() bool { return d.running != nil || len(d.queue)+len(d.reporting) > 0 }

// revoking is what a Revoke and its answer take. Were it nothing, a part that goes to and fro would stop the clock.
const revoking = time.Millisecond

func (d *device) revoked(a scheduler.Revoke) {
	d.post(revoking, func() {
		meant := func(p *part) bool { return p != nil && p.Fence == a.Fence }
		started := meant(d.running) || slices.ContainsFunc(d.reporting, meant)
		if i := slices.IndexFunc(d.queue, meant); i >= 0 {
			d.run.desert(d.queue[i])
			d.queue = slices.Delete(d.queue, i, i+1)
		}
		if p := d.running; meant(p) && !a.IfUnstarted {
			d.stop()
			d.run.desert(p)
		}
		d.run.step(scheduler.Dropped{Worker: d.worker, Fence: a.Fence, Started: started})
	})
}

func (d *device) begin() {
	next := slices.IndexFunc(d.queue, func(p *part) bool { return p.fed })
	if d.running != nil || next < 0 {
		return
	}
	r, p := d.run, d.queue[next]
	d.running, d.queue, p.began = p, slices.Delete(d.queue, next, next+1), r.now
	if !p.job.begun {
		p.job.begun = true
		r.tally.wait(-1)
	}
	if d.pulse(p); p.helps() {
		return // until its conductor is done
	}
	t := &d.times[p.job.shape]
	took := t.mean
	if r.luck.service {
		took = t.draw(p.job.luck, r.off)
	}
	d.endIn(p, duration(took*p.share))
}

func (d *device) endIn(p *part, rest time.Duration) {
	r := d.run
	p.ends = r.now + rest
	r.at(p.ends, func() {
		if d.running != p || p.ends != r.now {
			return
		}
		d.report(p.Fence, scheduler.Proved)
		for _, seat := range p.Crew[min(1, len(p.Crew)):] {
			helper := r.named[seat.Device]
			helper.post(0, func() { helper.report(seat.Fence, scheduler.Helped) })
		}
	})
}

// desert leaves the rest of a helper's work to the others.
func (r *run) desert(helper *part) {
	p := helper.job.coordinator
	if !helper.helps() || p.Fence != helper.Crew[0].Fence {
		return
	}
	before := p.share
	p.share = shareWithoutOne(p.job.job.Shape, p.seats, before)
	p.seats--
	if d := r.named[p.Device]; d.running == p {
		d.endIn(p, duration((p.ends-r.now).Seconds()*p.share/before))
	}
}

// shareWithoutOne is the share of the whole proof's time that a group takes after it has lost one of its seats. The group's
// saving shrinks as that of equal devices does, so a coordinator that is left alone takes the time of a whole proof.
func shareWithoutOne(h scheduler.Shape, seats int, share float64) float64 {
	kept := ratio(1-h.EvenCut(seats-1).Time, 1-h.EvenCut(seats).Time)
	return max(share, 1-(1-share)*min(kept, 1))
}

func (d *device) stop() {
	d.run.tally.busy += (d.run.now - d.running.began).Seconds()
	d.running = nil
	d.begin()
}

func (d *device) report(f scheduler.Fence, o scheduler.Outcome) {
	r, p := d.run, d.running
	if p == nil || p.Fence != f {
		return
	}
	e := scheduler.Report{
		Worker: d.worker, Device: d.id, Job: p.Job, Fence: f, Outcome: o, ProofDigest: p.Job, Wall: r.now - p.began, Cells: p.job.job.Cells,
	}
	if len(p.Crew) > 0 {
		e.LinkRate = r.linkRate
	}
	d.reporting = append(d.reporting, p)
	d.stop()
	r.after(p.way(), func() {
		d.reporting = slices.DeleteFunc(d.reporting, func(q *part) bool { return q == p })
		r.step(e)
		r.rollCall()
	})
}

// pulse beats while a part runs: after a second, and then ever more rarely, since nothing new is said.
func (d *device) pulse(p *part) {
	d.run.after(min(max(time.Second, d.run.now-p.began), patience/4), func() {
		if d.running == p {
			d.beat()
			d.run.rollCall()
			d.pulse(p)
		}
	})
}

func (d *device) beat() {
	s := scheduler.DeviceState{Device: d.id}
	if p := d.running; p != nil {
		s.Running, s.RunningFor = p.Fence, d.run.now-p.began
	}
	for _, p := range slices.Concat(d.reporting, d.queue) {
		if s.Waiting = append(s.Waiting, p.Fence); p.fed && p.job.job.AttachedBytes > 0 {
			s.Fed = append(s.Fed, p.Fence)
		}
	}
	d.run.step(scheduler.Heartbeat{Worker: d.worker, Devices: []scheduler.DeviceState{s}})
}
