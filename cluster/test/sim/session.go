package sim

import (
	"io"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// stream is a worker's connection to the leader: two pipes that break together.
type stream struct {
	worker *worker
	voter  *voter
	up     *pipe // to the leader
	down   *pipe
	broken bool
	client *link    // the worker's end
	server *session // the leader's end, once it has taken the worker in
}

func (s *stream) nodes() (a, b *node) { return s.worker.node, s.voter.node }

// reset breaks the stream. Each end hears of it if a packet reaches it.
func (s *stream) reset() {
	if s.broken {
		return
	}
	s.broken = true
	w := s.worker.w
	s.up.close()
	s.down.close()
	w.streams = remove(w.streams, s)
	tell := func(n, from *node, do func()) {
		if n.up && (from == nil || w.net.open(from, n)) {
			n.after(w.net.delay(), do)
		}
	}
	tell(s.worker.node, s.voter.node, func() { s.client.ended() })
	if s.server != nil && s.server.t.v.up {
		session := s.server
		tell(s.voter.node, nil, func() { session.left() })
	}
}

// session is the leader's end of a stream.
type session struct {
	*leaderstate.Session
	t       *term
	stream  *stream
	out     []leaderstate.Send
	writing bool // a grant waits for its witness
	heardAt time.Duration
}

func (t *term) join(st *stream, hello *internalv1.WorkerMessage) {
	if _, member := t.v.state.Member(st.worker.nodeID); !member { // the API refuses its certificate
		st.reset()
		return
	}
	if st.worker.nosy && t.w.now < t.w.swarm.healAt {
		hello = st.worker.pry(hello, t)
	}
	t.joined[scheduler.WorkerID(st.worker.name)] = st.worker
	c, err := leaderstate.NewSession(st.worker.nodeID, st.worker.name, hello)
	if err != nil {
		t.w.violate("%s does not understand %s: %v", t.v.name, st.worker.name, err)
		return
	}
	st.server = &session{Session: c, t: t, stream: st, heardAt: t.w.now}
	t.sessions = append(t.sessions, st.server)
	t.input(func() { t.Join(c) })
	st.server.watch()
}

func (t *term) session(c *leaderstate.Session) *session {
	return t.sessions[slices.IndexFunc(t.sessions, func(s *session) bool { return s.Session == c })]
}

// keepAlive is after how long of silence the transport gives a connection up.
const keepAlive = 15 * time.Second

func (s *session) watch() {
	s.t.v.after(keepAlive, func() {
		if s.t.w.now-s.heardAt < keepAlive {
			s.watch()
			return
		}
		s.stream.reset()
		s.left()
	})
}

func (s *session) left() {
	s.t.input(func() { s.t.Leave(s.Session, io.ErrUnexpectedEOF) })
	s.t.sessions = remove(s.t.sessions, s)
}

func (s *session) receive(raw *internalv1.WorkerMessage) {
	s.heardAt = s.t.w.now
	m, err := s.Parse(raw)
	if err != nil {
		s.t.w.violate("%s does not understand %s: %v", s.t.v.name, s.stream.worker.name, err)
		return
	}
	s.t.input(func() { s.t.Receive(s.Session, m) })
}

func (s *session) post(m leaderstate.Send) {
	s.out = append(s.out, m)
	if len(s.out) > leaderstate.SendQueueMax {
		s.stream.reset()
	}
	s.write()
}

// write sends in order: what comes after a grant waits for its witness.
func (s *session) write() {
	for len(s.out) > 0 && !s.writing && !s.stream.broken {
		m := s.out[0]
		s.out = s.out[1:]
		if !m.InlineWitness {
			s.send(m.Message)
			continue
		}
		s.writing = true
		g := m.Message.GetGrant()
		s.t.v.witness(fsm.Digest(g.WitnessDigest), func(b []byte, err error) {
			s.writing = false
			g.Witness = b
			if err == nil {
				s.send(m.Message)
			} else {
				s.t.w.hit(seenWithdrawn)
				s.t.soon(func() { s.t.WithdrawGrant(s.Session, g, err) })
			}
			s.write()
		})
	}
}

func (s *session) send(m *internalv1.LeaderMessage) {
	s.stream.down.send(func() { s.stream.client.receive(m) })
}

// witness reads from this voter's disk, or from another's.
func (v *voter) witness(d fsm.Digest, done func([]byte, error)) {
	if b, err := v.disk.read(d); err == nil {
		done(b, nil)
		return
	}
	answered := false
	answer := func(b []byte, err error) {
		if !answered {
			answered = true
			done(b, err)
		}
	}
	life := v.life
	for _, o := range v.w.voters {
		if o == v {
			continue
		}
		v.w.net.send(v.node, o.node, func() {
			if b, err := o.disk.read(d); err == nil {
				v.w.net.send(o.node, v.node, func() {
					if v.life == life {
						answer(b, nil)
					}
				})
			}
		})
	}
	v.after(time.Second, func() { answer(nil, errNoBytes) })
}
