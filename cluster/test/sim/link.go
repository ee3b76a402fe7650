package sim

import (
	"cmp"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
)

// link is a worker's end of a stream. A proof takes time to send.
type link struct {
	*workerstate.Session
	w       *worker
	stream  *stream
	welcome bool
	over    bool
	sending bool
	heardAt time.Duration
}

// dial opens a session with whoever leads, as far as the next voter knows.
func (w *worker) dial() {
	world := w.w
	v := world.voters[w.next%len(world.voters)]
	w.next++
	s := &stream{worker: w, voter: v}
	l := &link{Session: w.state.OpenSession(), w: w, stream: s, heardAt: world.now}
	s.client, w.link = l, l
	l.watch()
	if !v.up || !world.net.open(w.node, v.node) {
		return // nobody answers
	}
	s.up, s.down = world.net.pipe(w.node, v.node), world.net.pipe(v.node, w.node)
	world.streams = append(world.streams, s)
	s.up.send(func() {
		if v.term != nil {
			v.term.join(s, l.Hello)
			return
		}
		if v.leader != nil {
			w.next = v.leader.index
		}
		s.reset()
	})
}

// watch ends a session whose leader is silent.
func (l *link) watch() {
	if left := l.heardAt + cmp.Or(l.Lease, workerstate.WelcomeTimeout) - l.w.w.now; left > 0 {
		l.w.after(left, l.watch)
		return
	}
	if l.stream.up != nil {
		l.stream.reset()
	}
	l.ended()
}

// ended pauses and dials again.
func (l *link) ended() {
	if w := l.w; !l.over && w.link == l {
		l.over = true
		w.after(w.state.SessionEnded(w.w.rng.Float64()), w.dial)
	}
}

func (l *link) receive(m *internalv1.LeaderMessage) {
	if l.over {
		return
	}
	w := l.w
	l.heardAt = w.w.now
	w.w.oracle.received(l, m)
	var err error
	if l.welcome {
		w.input(func() { err = w.state.Receive(w.state.Parse(m)) })
	} else if w.input(func() { err = w.state.Welcome(l.Session, m) }); err == nil {
		l.welcome = true
		l.beats()
	}
	if err != nil {
		w.w.violate("%s does not understand its leader: %v", w.name, err)
	}
}

func (l *link) beats() {
	if !l.over {
		l.w.pulse()
		l.QueueHeartbeat(l.w.wall())
		l.pump()
		l.w.after(l.HeartbeatInterval, l.beats)
	}
}

// pump sends one message after another.
func (l *link) pump() {
	for !l.sending && !l.over {
		m := l.Next()
		if m == nil {
			return
		}
		if len(m.GetReport().GetProofFile()) > 0 {
			m, l.sending = l.w.mayLie(m), true
			l.w.after(l.w.w.upTo(l.w.w.proofTransfer), func() { l.sending = false; l.pump() })
		}
		l.stream.up.send(func() { l.stream.server.receive(m) })
	}
}
