package pacing

import (
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/base/share"
)

type (
	up   = *internalv1.WorkerMessage
	down = *internalv1.LeaderMessage
)

const (
	// grantBytesMax bounds a message of the leader. The largest is a grant with a witness of 1 MiB.
	grantBytesMax = 8 << 20
	// intakeTime is how long a worker may take to list a grant that it has received.
	intakeTime = 3 * time.Second
	// claimTime is how long a message counts against the leader's budget. A slower message continues beside the budget,
	// because a few workers on slow links would otherwise hold up the proofs of all others.
	claimTime = 15 * time.Second
)

// WorkerEnd is a worker's end of a session.
type WorkerEnd struct {
	link    link[up, down]
	partial assembly
	reports transit
	end     func() error
}

// NewWorkerEnd wraps a stream. end closes that stream, and ends calls that wait.
func NewWorkerEnd(stream Stream[up, down], end func() error, now func() time.Time) *WorkerEnd {
	w := &WorkerEnd{end: end, link: link[up, down]{
		stream: stream, now: now, bytesMax: grantBytesMax,
		fragment: func(f *internalv1.Fragment) up {
			return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Fragment{Fragment: f}}
		},
		ack:   &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_FragmentAck{FragmentAck: &internalv1.FragmentAck{}}},
		empty: func() down { return &internalv1.LeaderMessage{} },
	}}
	w.link.start()
	return w
}

// Send takes over a message. Only large reports keep their order; all else overtakes them.
func (w *WorkerEnd) Send(m up) error {
	if h := m.GetHeartbeat(); h != nil {
		w.reports.list(h, w.link.now())
	}
	r := m.GetReport()
	if r == nil || proto.Size(m) <= PieceMin {
		return w.link.sendNow(m)
	}
	return w.link.sendInOrder(m, func() func() {
		end := w.reports.add(r.Device, r.Fence)
		return func() { end(w.link.now()) }
	})
}

// Receive returns the leader's next message.
func (w *WorkerEnd) Receive() (down, error) {
	m, err := w.link.receive(&w.partial)
	if welcome := m.GetWelcome(); welcome != nil {
		w.link.setLease(welcome)
	}
	return m, err
}

// Close may be called from any goroutine, more than once.
func (w *WorkerEnd) Close() error {
	defer w.link.close()
	return w.end()
}

// LeaderEnd is the leader's end of a session.
type LeaderEnd struct {
	link    link[down, up]
	partial assembly
	grants  transit
	budget  *share.Budget
	claim   atomic.Pointer[share.Claim] // for the message that is arriving, or that Receive has last returned
}

// NewLeaderEnd wraps a stream whose messages may have up to bytesMax bytes. All sessions of a leader share one budget
// for their messages in fragments.
func NewLeaderEnd(stream Stream[down, up], bytesMax int, budget *share.Budget, now func() time.Time) *LeaderEnd {
	l := &LeaderEnd{budget: budget, link: link[down, up]{
		stream: stream, now: now, bytesMax: bytesMax,
		fragment: func(f *internalv1.Fragment) down {
			return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Fragment{Fragment: f}}
		},
		ack:   &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_FragmentAck{FragmentAck: &internalv1.FragmentAck{}}},
		empty: func() up { return &internalv1.WorkerMessage{} },
	}}
	l.link.admit = l.admit
	l.link.start()
	return l
}

// admit lets a worker's message proceed when the budget has room for it.
func (l *LeaderEnd) admit(bytes int, proceed func()) {
	l.claim.Store(l.budget.Claim(share.Privileged, int64(bytes), func(c *share.Claim) {
		time.AfterFunc(claimTime, c.Release)
		proceed()
	}))
}

// claimWitness counts the witness of a grant against the budget. If there is no room, it removes the witness, which the
// worker then downloads. The result may be nil.
func (l *LeaderEnd) claimWitness(g *internalv1.Grant) *share.Claim {
	if len(g.Witness) <= PieceMin {
		return nil
	}
	c := l.budget.Try(share.Privileged, int64(len(g.Witness)))
	if c == nil {
		g.Witness = nil
		return nil
	}
	time.AfterFunc(claimTime, c.Release)
	return c
}

// Send takes over a message. Only renewals overtake: a revocation must follow its grant.
func (l *LeaderEnd) Send(m down) error {
	if w := m.GetWelcome(); w != nil {
		l.link.setLease(w)
	}
	if m.GetRenewal() != nil {
		return l.link.sendNow(m)
	}
	return l.link.sendInOrder(m, func() func() {
		g := m.GetGrant()
		if g == nil {
			return func() {}
		}
		end := l.grants.add(g.Device, g.Fence)
		claim := l.claimWitness(g)
		return func() {
			claim.Release()
			end(l.link.now().Add(intakeTime))
		}
	})
}

// Receive returns the worker's next message, unchecked. The message counts against the budget until the next call.
func (l *LeaderEnd) Receive() (up, error) {
	if l.partial.size == 0 {
		l.claim.Swap(nil).Release()
	}
	m, err := l.link.receive(&l.partial)
	if h := m.GetHeartbeat(); h != nil {
		l.grants.list(h, l.link.now())
	}
	return m, err
}

// Close ends the sending. It must be called before the stream's handler returns.
func (l *LeaderEnd) Close() {
	l.link.close()
	l.claim.Swap(nil).Release()
}
