package sim

import (
	"bytes"
	"slices"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	proofspec "rpp-node/prover/definition/spec"
)

// A model of attached jobs: callers that attend their jobs and feed workers, and the workers' side of a feed.

// caller is the program that has the witness of an attached request.
type caller struct {
	id        fsm.NodeID
	feedTime  time.Duration
	garbles   bool // it feeds the wrong bytes
	withholds bool // it attends, but never feeds
	away      int  // the number of faults that keep it away
	attending bool
}

// arrival is a worker's record of the feeds of one part.
type arrival struct {
	broken   int
	waited   time.Duration // for a feed to begin
	err      error
	complete bool
}

const (
	feedTimeMost = 15 * time.Second // more than a lease, and more than the shortest time limit
	feedStep     = 250 * time.Millisecond
	brokenMost   = 3
)

// attached returns a job like s, whose witness stays with its caller and takes a large part of a device's memory.
func (s *spec) attached() *spec {
	next := *s
	next.witness = append(slices.Clone(s.witness), "attached"...)
	next.witnessDigest = fsm.DigestOf(next.witness)
	sp, err := proofspec.Decode(s.statement.Spec)
	if err != nil {
		panic(err) // of what is written here
	}
	sp.Attached, sp.Witness = true, next.witnessDigest
	st := &next.statement
	st.Spec, st.Attached, st.WitnessDigest, st.WitnessBytes = sp.Encode(), true, next.witnessDigest, uint64(2+s.id[1]%2)<<30
	next.id, next.demand.MemoryBytes = fsm.JobIDOf(st.Spec), 2*st.WitnessBytes+1<<30
	return &next
}

// drawAttached turns most requests for registered circuits into attached requests.
func (w *world) drawAttached() {
	w.config.CallerWait = []time.Duration{6 * time.Second, 18 * time.Second}[w.rng.IntN(2)]
	for _, q := range w.requests {
		if q.spec.circuit == nil || q.spec.id[2]%4 == 0 {
			continue
		}
		q.spec = q.spec.attached()
		if w.spec(q.spec.id) == nil {
			w.addSpec(q.spec)
		}
		q.caller = w.newCaller(q)
		q.caller.garbles, q.caller.withholds = w.chance(0.1), w.chance(0.05)
	}
	for range 1 + len(w.swarm.faults)/3 {
		w.swarm.faults = append(w.swarm.faults, (*world).loseCaller)
	}
}

func (w *world) newCaller(q *request) *caller {
	c := &caller{id: fsm.NodeID(fsm.DigestOf([]byte(q.tenant + q.key))), feedTime: w.upTo(time.Second)}
	if w.chance(0.3) {
		c.feedTime = w.upTo(feedTimeMost)
	}
	return c
}

// loseCaller lets a caller vanish, for a while or for good.
func (w *world) loseCaller() {
	waiting := slices.DeleteFunc(slices.Clone(w.requests), func(q *request) bool { return q.caller == nil || !q.caller.attending })
	if len(waiting) == 0 {
		return
	}
	w.vanish(pick(w, waiting).caller)
}

func (w *world) vanish(c *caller) {
	w.hit(seenCallerLost)
	c.away++
	if w.chance(0.7) {
		w.client.after(w.upTo(2*w.config.CallerWait), func() { c.away-- })
	}
}

// attendance is the leader's answer to a caller.
type attendance struct {
	job  *fsm.Job
	feed *rppv1.Feed
}

// attend is a caller that waits for its job. It submits the job again if that has failed in its absence.
func (w *world) attend(q *request) {
	c, id := q.caller, q.spec.id
	again := func() { w.client.after(w.config.CallerInterval(), func() { w.attend(q) }) }
	v := w.leading()
	if v == nil || c.away > 0 {
		again()
		return
	}
	call(w.client, v.node, w.config.CallerInterval(), func(reply func(attendance, error)) {
		t := v.term
		if t == nil {
			reply(attendance{}, fault.New(fault.CodeNoLeader, "this node does not lead"))
			return
		}
		t.input(func() { t.CallerPresent(id, c.id) })
		job, _ := v.state.Job(id)
		reply(attendance{job, t.Feed(id)}, nil)
	}, func(a attendance, err error) {
		switch {
		case err != nil:
			again()
		case a.job != nil && a.job.IsLive():
			w.offerFeed(q, a.feed)
			again()
		case a.job != nil && a.job.Code == fault.CodeCallerAbsent:
			w.hit(seenCallerReturned)
			c.attending = false
			q.answered = false
			q.tries = 0
			w.submit(q)
		default:
			c.attending = false
		}
	})
}

// offerFeed tries once to begin a feed.
func (w *world) offerFeed(q *request, f *rppv1.Feed) {
	at := slices.IndexFunc(w.workers, func(o *worker) bool { return bytes.Equal(o.nodeID[:], f.GetNode()) })
	if at < 0 || q.caller.withholds {
		return
	}
	o := w.workers[at]
	w.net.send(w.client, o.node, func() {
		fence := workerstate.Fence{Term: f.Term, Sequence: f.Sequence}
		if slices.ContainsFunc(o.state.Parts(), func(p *workerstate.Part) bool { return p.Fence() == fence && p.IsHelper() }) {
			w.violate("the caller of job %x is sent to a helper on %s", q.spec.id[:4], o.name)
		}
		if p := o.state.FeedablePart(q.caller.id, q.spec.id, fence); p != nil {
			o.input(func() { o.state.FeedBegan(p) })
			o.receiveFeed(p, q.caller, w.now+q.caller.feedTime)
		}
	})
}

// awaitFeed gives a part up for which no feed begins.
func (w *worker) awaitFeed(p *workerstate.Part) {
	a := w.arrivals[p]
	switch {
	case a == nil:
		return
	case !w.state.AwaitsFeed(p):
		a.waited = 0
	case a.waited >= w.w.config.CallerWait:
		w.failFeed(p, fault.CodeFeedStalled)
		return
	default:
		a.waited += time.Second
	}
	w.after(time.Second, func() { w.awaitFeed(p) })
}

// receiveFeed follows a feed until it ends.
func (w *worker) receiveFeed(p *workerstate.Part, c *caller, end time.Duration) {
	a := w.arrivals[p]
	switch {
	case a == nil: // the lease has ended
	case c.away > 0 || !w.w.net.linked(w.w.client, w.node):
		w.w.hit(seenFeedBroken)
		a.broken++
		if a.broken == brokenMost {
			w.failFeed(p, fault.CodeFeedStalled)
		} else {
			w.input(func() { w.state.FeedBroke(p) })
		}
	case w.w.now < end:
		w.after(feedStep, func() { w.receiveFeed(p, c, end) })
	case c.garbles:
		w.failFeed(p, fault.CodeBadFeed)
	default:
		w.w.oracle.fed(p.Job)
		if w.w.seams.Attached && w.w.now < w.w.swarm.healAt && w.w.chance(0.2) {
			w.w.vanish(c)
		}
		w.endFeed(p)
	}
}

func (w *worker) failFeed(p *workerstate.Part, code fault.Code) {
	w.arrivals[p].err = fault.New(code, "the traces did not arrive")
	w.input(func() { w.state.FeedFailed(p); w.state.FetchDone(p) })
}

// attachedTime is how long the attached jobs may take beyond their proofs, had nothing else gone wrong.
func (w *world) attachedTime() (d time.Duration) {
	for _, q := range w.requests {
		switch c := q.caller; {
		case c == nil:
		case c.withholds:
			d += time.Duration(w.config.AttemptsMax) * w.config.CallerWait
		default:
			d += w.config.CallerWait + c.feedTime
		}
	}
	return d
}
