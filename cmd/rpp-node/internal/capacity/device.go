package capacity

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"rpp-node/scheduler"
)

// device is a worker with one device, which does its parts in the order of their grants.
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
	began, ends time.Duration
}

func (p *part) helps() bool { return len(p.Crew) > 0 && p.Crew[0].Fence != p.Fence }

// way is what the grant takes, and the report.
func (p *part) way() time.Duration { return min(p.job.transit.Duration(), patience/4) / 2 }

func (r *run) hire(s stint) {
	name := fmt.Sprintf("%06d", len(r.devices))
	d := &device{model: s.model, run: r, id: scheduler.DeviceID(name + "/0"), worker: scheduler.WorkerID(name)}
	r.devices, r.named[d.id] = append(r.devices, d), d
	r.at(s.from, func() {
		offer := scheduler.Device{ID: d.id, Threads: 1, MemoryBytes: d.memory, Rates: map[string]float64{}}
		for i, s := range r.shapes {
			offer.Rates[s.key] = float64(s.cells) / d.times[i].total()
		}
		r.step(scheduler.WorkerJoined{Worker: d.worker, Shares: d.splits, Devices: []scheduler.Device{offer}})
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
	p := &part{Grant: g, job: d.run.jobs[g.Job], share: cmp.Or(d.run.scheduler.Share(g.Fence), 1), seats: len(g.Crew)}
	d.post(p.way(), func() {
		d.queue = append(d.queue, p)
		d.begin()
	})
}

// revoking is what a Revoke and its answer take. Were it nothing, a part that goes to and fro would stop the clock.
const revoking = time.Millisecond

func (d *device) revoked(a scheduler.Revoke) {
	d.post(revoking, func() {
		meant := func(p *part) bool { return p != nil && p.Fence == a.Fence }
		started := meant(d.running) || slices.ContainsFunc(d.reporting, meant)
		d.queue = slices.DeleteFunc(d.queue, meant)
		if p := d.running; meant(p) && !a.IfUnstarted {
			if d.stop(); p.helps() {
				d.run.named[p.Crew[0].Device].deserted(p.Crew[0].Fence)
			}
		}
		d.run.step(scheduler.Dropped{Worker: d.worker, Fence: a.Fence, Started: started})
	})
}

func (d *device) begin() {
	if d.running != nil || len(d.queue) == 0 {
		return
	}
	r, p := d.run, d.queue[0]
	d.running, d.queue, p.began = p, d.queue[1:], r.now
	if !p.job.begun {
		p.job.begun = true
		r.tally.wait(-1)
	}
	if d.pulse(p); p.helps() {
		return // until its conductor is done
	}
	t := &d.times[p.job.shape]
	took := t.total()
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

// deserted leaves the rest of a helper's work to the others.
func (d *device) deserted(f scheduler.Fence) {
	if p := d.running; p != nil && p.Fence == f {
		p.seats--
		d.endIn(p, (p.ends-d.run.now)*time.Duration(p.seats+1)/time.Duration(p.seats))
	}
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
		s.Waiting = append(s.Waiting, p.Fence)
	}
	d.run.step(scheduler.Heartbeat{Worker: d.worker, Devices: []scheduler.DeviceState{s}})
}
