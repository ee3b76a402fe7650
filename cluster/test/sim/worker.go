package sim

import (
	"cmp"
	"context"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
)

// build is the program that every node runs, unless a worker is drawn to run another.
const build = "b1"

// otherBuild makes other proofs than build. olderBuild is of the previous release, and makes the same proofs.
const otherBuild, olderBuild = "b2", "b0"

// worker keeps workerstate.State in model time.
type worker struct {
	*node
	nodeID fsm.NodeID
	build  string
	slots  []*slot
	next   int  // the voter to try
	nosy   bool // claims jobs that it does not have
	gone   bool // is never started again

	pauses     bool // its devices can pause a part
	distrusted bool // it or one of its devices was quarantined at some time
	outdated   bool // it has another set of aggregation programs than the voters
	// hidesRelayTime makes it report no relay time, so that the scheduler must estimate it.
	hidesRelayTime bool

	state     *workerstate.State
	ended     map[*workerstate.Part]time.Duration // when those did whose reports are kept
	arrivals  map[*workerstate.Part]*arrival      // of the witnesses of parts that have not ended
	members   map[*workerstate.Part]*member       // of the parts of groups that have not ended
	ran       map[*workerstate.Part]time.Duration // of those that have begun and not ended
	revoked   map[workerstate.Fence]string        // why
	reclaimed bool
	link      *link
	timer     timer

	// firstUnreached is when a connection between it and another worker first failed. Until doubtedUntil, groups may avoid it.
	firstUnreached, doubtedUntil time.Duration
}

// slot is a device.
type slot struct {
	name   string
	memory int64
	gpu    bool    // it is one of the two slots of its worker's GPU
	rate   float64 // cells a second, when nothing is wrong
	claims float64 // what its worker says, if not that
	// relayTime is the true costmodel.Host.RelayTime of its worker. If it is zero, the scheduler's estimate is true.
	relayTime float64
	slow      float64 // how many times slower it is now
	faults    deviceFaults

	troubled bool // it was slowed, or has hung, at some time
	hung     bool // it has hung at some time
	liar     bool // it makes false rows and proofs until the repair, in a run with groups
	kept     keptWitness
	stopping *member // a stopped helper that is ending its step

	course    // of the part that runs or is paused
	preemptor course
	paused    bool // course.ending.took is the time that the part has left
	working   *workerstate.Part
	since     time.Duration
}

// course is how a part that runs will end.
type course struct {
	part   *workerstate.Part
	ending ending
	ends   time.Duration
	round  int // of planned ends: a new plan voids the one before
}

func (w *worker) open() {
	if w.gone {
		return
	}
	w.start()
	c := workerstate.Config{Build: w.build, CommandVersion: fsm.CommandVersion, CanSplit: true, Log: silent, Now: w.wall, Cost: w.w.cost}
	if w.build == olderBuild {
		c.Version, c.CommandVersion = "older", fsm.PeerVersionMin
	}
	if !w.outdated {
		c.AggregateSet = aggregateSet[:]
	}
	for _, s := range w.slots {
		c.Devices = append(c.Devices, w.infoOf(s))
		s.preemptor.part, s.paused = nil, false
		s.stopping = nil
	}
	var err error
	w.state, err = workerstate.New(c)
	if err != nil {
		panic(err) // of what is written here
	}
	for i, s := range w.slots {
		w.state.Devices[i].Rates[family] = cmp.Or(s.claims, s.rate)
		if !w.hidesRelayTime {
			w.state.SetRelayTime(s.relayTime)
		}
	}
	w.ended = map[*workerstate.Part]time.Duration{}
	w.reclaimed = false
	w.link = nil
	w.timer = timer{}
	w.arrivals, w.revoked = map[*workerstate.Part]*arrival{}, map[workerstate.Fence]string{}
	w.endAccounts()
	w.members = map[*workerstate.Part]*member{}
	w.after(0, w.dial)
}

func (w *worker) crash(power bool) {
	w.endAccounts()
	w.stop()
	for _, p := range w.state.Parts() {
		if sp := w.w.spec(p.Job); sp != nil && !p.IsHelper() {
			sp.seemsAliveUntil = w.w.now + w.w.config.Lease
		}
		if m := w.members[p]; m != nil {
			m.leave()
		}
	}
	w.w.severed(w.node, power)
}

// input applies an input to the worker state, and carries out the resulting actions.
func (w *worker) input(give func()) {
	give()
	for _, e := range w.state.Effects() {
		switch e := e.(type) {
		case workerstate.Send:
			w.link.pump()
		case workerstate.Fetch:
			w.fetch(e.Part)
		case workerstate.Regrouped:
			if m := w.members[e.Part]; m != nil {
				m.wake()
			}
		case workerstate.Run:
			s := w.slots[e.Part.Device.Index]
			w.work(s, e.Part)
			if e.PausedPart != nil {
				w.w.hit(seenPause)
				s.preemptor.part = e.Part
				s.paused = true
				s.ending.took = s.ends - w.w.now
				s.round++
			}
			w.run(e.Part)
		case workerstate.Stop:
			w.stopPart(e)
		}
	}
	w.displace()
	if at, some := w.state.NextDeadline(); some {
		w.timer.within(w.node, at.Sub(w.wall()), w.expire)
	}
}

// run has a device begin a part.
func (w *worker) run(p *workerstate.Part) {
	if err := w.arrivals[p].err; err != nil {
		w.plan(p, ending{err: err})
		return
	}
	if sp := w.w.spec(p.Job); !p.IsHelper() && !p.Group.GetResumes() {
		sp.starts++
		if sp.starts == 1 {
			sp.started = w.w.now
		}
	}
	if m := w.members[p]; m != nil {
		m.begin()
	} else {
		w.plan(p, w.compute(p, w.w.frugalTime(w.w.spec(p.Job), w.wholeTime(p))))
	}
}

// stopPart ends a part that has been removed from the worker state. Stopping a device takes a moment.
func (w *worker) stopPart(e workerstate.Stop) {
	p := e.Part
	w.keepWitness(p)
	delete(w.arrivals, p)
	delete(w.ended, p)
	if e.Running {
		s := w.slots[p.Device.Index]
		w.work(s, s.working)
		w.w.oracle.checkDiscard(w, p)
		took := w.w.upTo(100 * time.Millisecond)
		if m := w.members[p]; m != nil && p.IsHelper() {
			took += m.beginLastStep()
		}
		if last := (ending{took: took, err: context.Canceled}); s.paused && p.IsHelper() { // It ends its step after the preemptor.
			s.ending = last
			s.ends = s.preemptor.ends + took
		} else {
			w.plan(p, last)
		}
	}
	if m := w.members[p]; m != nil {
		m.leave()
	}
}

func (w *worker) expire() {
	if at, some := w.state.NextDeadline(); some && !w.wall().Before(at) && !w.reclaimed {
		w.w.hit(seenExpired)
	}
	w.input(w.state.Expire)
}

// plan lets a part that runs come to an end.
func (w *worker) plan(p *workerstate.Part, e ending) {
	s := w.slots[p.Device.Index]
	c := &s.course
	if p == s.preemptor.part {
		c = &s.preemptor
	} else {
		s.paused = false
	}
	*c = course{p, e, w.w.now + e.took, c.round + 1}
	round := c.round
	w.after(e.took, func() {
		if c.round != round {
			return
		}
		if s.working == p {
			w.work(s, nil)
		}
		c.part = nil
		if c == &s.preemptor && s.paused {
			w.work(s, s.part)
			w.plan(s.part, s.ending)
			if m := w.members[s.part]; m != nil {
				m.wake()
			}
		}
		w.endLastStep(p)
		w.ended[p] = w.w.now
		e := w.conclude(p, e)
		delete(w.arrivals, p)
		w.w.spec(p.Job).countMishap(e.err)
		w.closeAccount(p, e.err == nil)
		w.input(func() { w.state.RunDone(p, e.result, e.err) })
	})
}

// mayLie names another digest than the proof's, if the report's device is of that kind.
func (w *worker) mayLie(m *internalv1.WorkerMessage) *internalv1.WorkerMessage {
	for _, s := range w.slots {
		if s.name == m.GetReport().Device && s.faults.lie > 0 && w.w.chance(s.faults.lie) {
			w.w.hit(faultLie)
			m = proto.CloneOf(m)
			m.GetReport().ProofDigest[0] ^= 1
		}
	}
	return m
}
