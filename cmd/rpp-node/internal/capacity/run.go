package capacity

import (
	"cmp"
	"container/heap"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"rpp-node/cluster/monitor/load"
	"rpp-node/scheduler"
)

// setup holds all inputs of a run except its randomness.
type setup struct {
	*demand
	delays    []delays
	limits    load.Limits
	lifetimes []deviceLifetime
	// linkRate is the speed that workers report for their links in bytes per second, or 0 if the scheduler has to
	// assume it.
	linkRate float64
}

// deviceLifetime says when a device joins a run, and when it leaves. until is 0 if the device stays to the end.
type deviceLifetime struct {
	*model
	from, until time.Duration
	spot
}

// randomness says which inputs a run draws at random. Otherwise the arrivals are those of the load, and every proof
// takes its mean time.
type randomness struct{ arrivals, service bool }

var (
	ofArrivals = randomness{arrivals: true}
	ofService  = randomness{service: true}
	ofBoth     = randomness{true, true}
)

// longTimeout replaces the scheduler's timeouts. No simulated worker falls silent, so the long timeouts change no
// decision, and they spare the run a heartbeat from every idle worker in every second.
const longTimeout = time.Hour

// run is one simulation of a fleet. It plays the leader: it passes events to a real scheduler, and applies the
// scheduler's actions to the modelled devices. Only one goroutine uses a run.
type run struct {
	*setup
	clock
	scheduler  *scheduler.Scheduler
	randomness randomness
	random     *rand.Rand
	off        float64 // The measured means are wrong by this many standard errors.
	devices    []*device
	named      map[scheduler.DeviceID]*device
	jobs       map[scheduler.JobID]*job
	groups     map[scheduler.Fence]*group // The key is the fence of the coordinator.
	reviewed   time.Duration              // The last tick that review has planned happens at this time.
	open       int                        // It counts the jobs that have not ended, including future arrivals.
	woken      int                        // It counts the WakeAt actions, because each cancels the earlier ones.
	heard      time.Duration              // All workers last sent a heartbeat at this time.
	changes    time.Duration              // Until this time, a device may still join or a grant may still arrive.
	tally      tally
}

type job struct {
	arrival
	delays
	// quantile places the job in the distribution of proving times. It is the same on every device, because a job needs
	// the same amount of grinding everywhere.
	quantile float64
	begun    bool
}

// simulate executes one run. With the same seed and number, a job draws the same random numbers on every fleet, so the
// differences between fleets come from their devices and not from chance.
func (s *setup) simulate(ctx context.Context, l randomness, seed, number uint64) outcome {
	c := s.limits.Config()
	// The simulated cluster has been running for a while, so its term is not new and its devices are known.
	c.HoldOff, c.JoinGrace, c.TrustClaims = 0, 0, true
	c.RebalanceGain = c.Lease
	c.Lease, c.SilentAfter, c.DeliveryGrace, c.TimeLimitMin, c.TimeLimitMax = longTimeout, longTimeout, longTimeout, 2*proofMax, 2*proofMax
	c.CallerWait, c.RepeatEvery = longTimeout, 0
	r := &run{
		setup: s, scheduler: scheduler.New(c, 1, epoch), randomness: l, random: rand.New(rand.NewPCG(seed, 1+number)), off: deviate(number),
		named: map[scheduler.DeviceID]*device{}, jobs: map[scheduler.JobID]*job{}, groups: map[scheduler.Fence]*group{},
	}
	for i, st := range s.lifetimes {
		r.hire(st).planLoss(rand.New(rand.NewPCG(seed+uint64(1+i)<<32, number)))
	}
	arrivals := s.arrivals
	if l.arrivals {
		arrivals = s.resampled(r.random)
	}
	r.open = len(arrivals)
	r.expect(arrivals)
	for r.open > 0 && ctx.Err() == nil && r.now < r.horizon() && r.advance() {
	}
	end := max(r.now, s.span)
	for _, st := range s.lifetimes {
		r.tally.present += max(cmp.Or(st.until, end)-st.from, 0).Seconds()
	}
	// A job remains if its devices have left, or are always lost before they finish. It counts as refused.
	for _, j := range r.jobs {
		r.tally.classes[j.job.Class].refused++
	}
	return r.tally.outcome(end)
}

func (r *run) expect(arrivals []arrival) {
	if len(arrivals) > 0 {
		r.at(arrivals[0].at, func() {
			r.submit(arrivals[0], len(arrivals))
			r.expect(arrivals[1:])
		})
	}
}

func (r *run) submit(a arrival, number int) {
	r.rollCall()
	j, s := &job{arrival: a, quantile: r.random.Float64()}, a.job
	if r.randomness.service && len(r.delays) > 0 {
		j.delays = r.delays[r.random.IntN(len(r.delays))]
	}
	binary.BigEndian.PutUint64(s.ID[:], uint64(number))
	s.Spec, s.Accepted = s.ID, r.time()
	request := s.AdmissionRequest()
	request.MoreComing = a.more
	v := r.scheduler.Admit(r.time(), request)
	if r.tally.classes[s.Class].asked++; !v.OK {
		r.tally.classes[s.Class].refused++
		r.open--
		return
	}
	r.jobs[s.ID] = j
	r.tally.wait(1)
	r.after(j.commit.Duration(), func() {
		r.step(scheduler.JobAccepted{Job: s, Reservation: v.Reservation})
		r.review()
		if s.AttachedBytes > 0 {
			r.attend(s.ID)
		}
	})
}

// attend shows that the caller of an attached job is present. The caller gives up when the whole fleet is idle and no
// device will join, because the job would then wait for ever.
func (r *run) attend(id scheduler.JobID) {
	r.rollCall()
	r.step(scheduler.CallerSeen{Job: id})
	r.after(longTimeout/5, func() {
		if r.jobs[id] != nil && (r.now <= r.changes || slices.ContainsFunc(r.devices, (*device).occupied)) {
			r.attend(id)
		}
	})
}

func (r *run) step(e scheduler.Event) {
	for _, a := range r.scheduler.Step(r.time(), e) {
		switch a := a.(type) {
		case scheduler.Grant:
			r.named[a.Device].granted(a)
		case scheduler.Revoke:
			r.named[a.Device].revoked(a)
		case scheduler.Assembled:
			j := r.jobs[a.Job]
			r.after(j.release.Duration(), func() {
				c := &r.tally.classes[j.job.Class]
				c.latencies = append(c.latencies, float64(load.Millis(r.now-j.at)))
				r.open--
				delete(r.jobs, a.Job)
				r.step(scheduler.JobFinished{ID: a.Job, Released: true})
			})
		case scheduler.Fail:
			j := r.jobs[a.Job]
			if r.tally.classes[j.job.Class].refused++; !j.begun {
				r.tally.wait(-1)
			}
			r.open--
			delete(r.jobs, a.Job)
			r.after(0, func() { r.step(scheduler.JobFinished{ID: a.Job}) })
		case scheduler.WakeAt:
			r.woken++
			mine := r.woken
			r.at(a.At.Sub(epoch), func() {
				if mine == r.woken {
					r.step(scheduler.Tick{})
				}
			})
		case scheduler.Lost:
			for _, d := range r.devices {
				if p := d.find(a.Fence); p != nil {
					d.remove(p)
				}
			}
		case scheduler.Regroup: // The grants and revocations of the helpers say the same.
		case scheduler.Renew, scheduler.Directive, scheduler.Discard: // No lease expires, and no worker reconnects.
		default:
			panic(fmt.Sprintf("capacity: the model of a worker does not know the action %T", a))
		}
	}
}

// rollCall makes every worker send a heartbeat before longTimeout passes, so that idle workers do not count as silent.
func (r *run) rollCall() {
	if r.now-r.heard > longTimeout/2 {
		r.heard = r.now
		for _, d := range r.devices {
			d.beat()
		}
	}
}

// clock is a virtual clock, which jumps from one event to the next. Events with the same time run in the order in which
// they were added, which makes a run deterministic.
type clock struct {
	now    time.Duration
	count  int
	events events
}

type event struct {
	at    time.Duration
	order int
	do    func()
}

type events []event

func (e events) Len() int      { return len(e) }
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }

func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}

func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

// epoch is the time at which every run begins. It must not be the zero time, which a scheduler reads as "never".
var epoch = time.Unix(1e9, 0)

func (c *clock) time() time.Time { return epoch.Add(c.now) }

func (c *clock) at(t time.Duration, do func()) {
	c.count++
	heap.Push(&c.events, event{max(t, c.now), c.count, do})
}

func (c *clock) after(d time.Duration, do func()) { c.at(c.now+d, do) }

// advance runs the next event, and reports whether there was one.
func (c *clock) advance() bool {
	if len(c.events) == 0 {
		return false
	}
	e := heap.Pop(&c.events).(event)
	c.now = e.at
	e.do()
	return true
}
