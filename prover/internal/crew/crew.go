package crew

import (
	"cmp"
	"slices"
	"time"
)

// How long a conductor waits for helpers: to take a request before it begins its own shards; to
// say what they have from an earlier conductor; to give an answer that is no longer needed.
const (
	writePatience   = 250 * time.Millisecond
	resumePatience  = 10 * time.Second
	dismissPatience = 100 * time.Millisecond
)

// Crew is the participants of one proof, as its conductor sees them.
type Crew struct {
	clock   *timer
	began   time.Time
	seat    *Seat
	members []*member // the conductor, then the helpers that are left
	invited int       // the number of members at the start
	replies chan *reply
	owners  []*member // by shard
	moved   []Move    // by shard, until the journal has it
	chunks  []frame   // of the quotient, once a step has them
	relay   *Link     // for the chunks; nil if they go to each helper
	// relaying is closed when the chunks have been written there. relayNoted says that the journal has their bytes.
	relaying   <-chan struct{}
	relayNoted bool
	steps      []*step // that have ended
	worked     bool    // the conductor has begun a shard
	err        error   // why the proof cannot go on
}

type member struct {
	index      int
	link       *Link  // nil for the conductor
	owes       *reply // nil while it is idle
	held       []int  // from an earlier conductor
	room       int    // its shard.Part.Blocks, once it has answered the invitation
	share      int    // its weight when shards are given out
	hasChunks  bool
	waitsFor   *barrier
	waitsSince time.Time
	perShard   time.Duration // what the steps so far have taken it for one shard
}

// reply is a member's work on one request. Its goroutine owns the last fields until it sends it.
type reply struct {
	from    *member
	barrier *barrier // nil for the answer to the invitation
	shards  []int
	began   time.Time
	hedge   bool

	ready          ready
	results        []any
	digests        []Digest // of the results
	sent, received int64
	cpu            time.Duration // of the conductor's own work
	err            error
}

// Invite asks helpers into a proof; they expand its witness while the conductor does. Dismiss
// must follow. What is written to the relay, which may be nil, reaches every helper.
func Invite(helpers []*Link, relay *Link, in *Invitation, clock *Clock) *Crew {
	c := &Crew{clock: (*timer)(clock), relay: relay, began: (*timer)(clock).now(), invited: 1 + len(helpers), members: []*member{{}}, replies: make(chan *reply, 1+len(helpers))}
	invitation := frameOf(in.visit)
	var written []<-chan struct{}
	for i, l := range helpers {
		r := &reply{from: &member{index: 1 + i, link: l}, ready: ready{plan: in.Plan}}
		c.members = append(c.members, r.from)
		written = append(written, c.call(r, []frame{invitation}, func() error { return l.receive(8+4<<in.Plan.LogShards, r.ready.visit) }))
	}
	c.flush(written)
	return c
}

// call writes frames to a helper and hears its answer. What it returns is closed in between.
func (c *Crew) call(r *reply, frames []frame, hear func() error) <-chan struct{} {
	l, written := r.from.link, make(chan struct{})
	r.from.owes, r.began = r, c.clock.now()
	go func() {
		sent, received := l.Sent, l.Received
		r.err = l.send(frames...)
		if close(written); r.err == nil {
			r.err = hear()
		}
		r.sent, r.received = l.Sent-sent, l.Received-received
		c.replies <- r
	}()
	return written
}

// flush waits for requests to be written: beside kernels, a goroutine would fill a pipe once in a
// time slice.
func (c *Crew) flush(written []<-chan struct{}) {
	late := c.clock.after(writePatience)
	for _, done := range written {
		select {
		case <-done:
		case <-late:
			return
		}
	}
}

// settle hears those who owe an answer, until it is too late.
func (c *Crew) settle(late <-chan time.Time) {
	for slices.ContainsFunc(c.members, func(m *member) bool { return m.owes != nil }) {
		select {
		case r := <-c.replies:
			c.heard(r)
		case <-late:
			return
		}
	}
}

// heard frees a member. The shards of a helper who has failed go to the others.
func (c *Crew) heard(r *reply) {
	m := r.from
	m.owes = nil
	switch took := c.clock.now().Sub(r.began); {
	case r.barrier == nil:
		m.held, m.room = r.ready.held, r.ready.room
		c.shedExcess(m)
	case r.barrier.first, r.hedge: // all that there is of one shard
		m.perShard = max(m.perShard, took)
	default:
		m.perShard += took / time.Duration(len(r.shards))
	}
	if m.link == nil {
		c.err = cmp.Or(c.err, r.err)
	}
	if r.err == nil || m.link == nil {
		return
	}
	c.members = slices.DeleteFunc(c.members, func(x *member) bool { return x == m })
	for _, i := range c.shardsOf(m) {
		c.bequeath(i)
		c.moved[i] = Inherited
	}
}

// Dismiss ends the proof for the helpers, however far it has come. They wait for the next, but for
// those who are late: these would not listen before they have been heard, and are dropped.
func (c *Crew) Dismiss() {
	c.settle(c.clock.after(dismissPatience))
	for _, m := range c.members[1:] {
		if m.owes == nil {
			c.call(&reply{from: m}, []frame{frameOf(dismissal)}, func() error { return nil })
		} else {
			_ = m.link.Stream.Close() // its goroutine fails, and says how
		}
	}
	c.settle(c.clock.after(writePatience))
	for _, m := range c.members[1:] {
		if m.owes != nil {
			_ = m.link.Stream.Close()
		}
	}
	if c.settle(nil); c.relaying != nil {
		select {
		case <-c.relaying:
		default:
			_ = c.relay.Stream.Close()
			<-c.relaying
		}
	}
}
