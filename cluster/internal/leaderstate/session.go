package leaderstate

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// Session is a worker that is connected.
type Session struct {
	worker       scheduler.WorkerID
	node         fsm.NodeID
	version      string
	aggregateSet []byte // of the aggregation programs that the worker has
	hello        scheduler.WorkerJoined
	slowRates    slowRates
	// resident is what Hello names, until the scheduler has said which of it counts; directives
	// are its answers, collected while it takes the worker in.
	resident          map[scheduler.Fence]*part
	directives        []*internalv1.Directive
	welcomed          bool
	beforeWelcome     []Send    // what waits for the welcome
	heartbeatSequence uint64    // sequence of the heartbeat that is being answered
	lastHeartbeatAt   time.Time // when the worker joined or sent its last heartbeat
}

// errReplaced ends a session whose worker has opened another.
var errReplaced = errors.New("the worker has opened another session")

// errHeartbeatTimeout ends a session in which the lease of a long part has expired.
var errHeartbeatTimeout = errors.New("the worker's heartbeats have not arrived")

// supersededTimeout is longer than a leader needs to notice that it has been replaced.
const supersededTimeout = 10 * time.Second

// NewSession reads the first message of a worker whose certificate names it.
func NewSession(node fsm.NodeID, name string, first *internalv1.WorkerMessage) (*Session, error) {
	h := first.GetHello()
	if h == nil {
		return nil, fault.New(fault.CodeField, "session: the first message must be hello")
	}
	e, err := parseHello(scheduler.WorkerID(name), h)
	if err != nil {
		return nil, err
	}
	s := &Session{worker: e.Worker, node: node, version: h.Version, aggregateSet: h.AggregateSet, hello: e, resident: map[scheduler.Fence]*part{}}
	s.slowRates = slowRatesOf(h.Devices)
	announced := slices.Concat(h.Resident, h.Helping)
	for i, r := range e.Resident {
		s.resident[r.Fence] = &part{job: fsm.JobID(r.Job), worker: s.worker, device: r.Device, epoch: announced[i].Epoch, group: announced[i].Crew}
	}
	return s, nil
}

// Message is a worker's, checked.
type Message struct {
	raw      *internalv1.WorkerMessage
	event    scheduler.Event
	proofErr *fault.Error // of a report's proof file
}

// Parse checks a later message. An error ends the session.
func (s *Session) Parse(raw *internalv1.WorkerMessage) (m Message, err error) {
	m.raw = raw
	switch of := raw.Of.(type) {
	case *internalv1.WorkerMessage_Heartbeat:
		m.event, err = parseHeartbeat(s.worker, of.Heartbeat)
	case *internalv1.WorkerMessage_Dropped:
		m.event = scheduler.Dropped{Worker: s.worker, Fence: fenceOf(of.Dropped.Fence), Started: of.Dropped.Started}
	case *internalv1.WorkerMessage_Report:
		var e scheduler.Report
		if e, err = parseReport(s.worker, of.Report); err == nil && e.Outcome == scheduler.Proved {
			e.ProofDigest, m.proofErr = verifyProofDigest(of.Report)
		}
		m.event = e
	default:
		err = fault.New(fault.CodeField, "session: unknown kind of message")
	}
	return m, err
}

// Receive takes a message, unless its worker has another session by now.
func (t *Term) Receive(s *Session, m Message) {
	t.detectSuspension()
	if t.sessions[s.worker] != s {
		return
	}
	switch e := m.event.(type) {
	case scheduler.Heartbeat:
		s.heartbeatSequence, s.lastHeartbeatAt = m.raw.GetHeartbeat().Sequence, t.cfg.Now()
		e.OutboundOnly = t.isOutboundOnly(s)
		t.recordHeartbeat(s, m.raw.GetHeartbeat())
		t.step(e)
	case scheduler.Report:
		t.handleReport(s, e, m)
	case scheduler.Dropped:
		if p := t.parts[e.Fence]; p != nil && p.worker != s.worker {
			return
		}
		if !e.Started {
			t.endLease(e.Fence, timeline.HandedBack)
			t.removePart(e.Fence)
		}
		t.step(e)
	}
}

var errSuperseded = errors.New("the worker has a part from a later leader")

// isSuperseded tells whether the worker's parts show that this leader has been replaced. It would cancel what its successor has
// granted. The doubt ends after supersededTimeout, because a cluster that is restored from a backup may have an earlier term.
func (t *Term) isSuperseded(s *Session) bool {
	if !slices.ContainsFunc(s.hello.Resident, func(r scheduler.Resident) bool { return r.Fence.Term > t.number }) {
		return false
	}
	if t.laterTermSeenAt.IsZero() {
		t.laterTermSeenAt = t.cfg.Now()
	}
	return t.cfg.Now().Sub(t.laterTermSeenAt) < supersededTimeout
}

// Join takes a worker in.
func (t *Term) Join(s *Session) {
	t.detectSuspension()
	if t.members[s.worker] != s.node { // it may be faster than the news of its membership
		t.syncMembers()
	}
	if t.isRemoved(s) {
		t.emit(CloseSession{s, errRemoved})
		return
	}
	if t.isSuperseded(s) {
		t.emit(CloseSession{s, errSuperseded})
		return
	}
	if old := t.sessions[s.worker]; old != nil {
		t.emit(CloseSession{old, errReplaced})
	}
	t.sessions[s.worker] = s
	e := s.hello
	s.lastHeartbeatAt, e.OutboundOnly = t.cfg.Now(), t.isOutboundOnly(s)
	e.Identity, e.Newcomer = s.node, t.initialMembers[s.worker] != s.node
	e.OtherRelease = s.version != t.cfg.Version && e.Level >= fsm.TenantsVersion
	if bytes.Equal(s.aggregateSet, t.cfg.AggregateSet[:]) {
		e.Level |= scheduler.LevelAggregates
	}
	e.Resident = slices.DeleteFunc(e.Resident, func(r scheduler.Resident) bool {
		return t.isEpochOver(t.job(fsm.JobID(r.Job)), s.resident[r.Fence].epoch)
	})
	// The scheduler learns only of workers that it knows who is drained.
	drained := t.drained[s.worker]
	e.Draining = e.Draining || drained
	t.step(e)
	if drained {
		t.step(scheduler.Drain{Worker: s.worker, On: true})
	}
	s.welcomed = true
	t.send(s.worker, &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Welcome{Welcome: &internalv1.Welcome{
		Term: t.number, Leader: t.cfg.Name, Directives: s.directives,
		HeartbeatMs: t.cfg.Heartbeat.Milliseconds(), LeaseMs: t.cfg.Scheduler.Lease.Milliseconds(),
	}}})
	for _, m := range s.beforeWelcome {
		t.sendAfterWelcome(m)
	}
	s.directives, s.resident, s.beforeWelcome = nil, nil, nil
	t.cfg.Log.Info("worker joined", "worker", s.worker, "devices", len(e.Devices), "resident", len(e.Resident), "version", s.version)
}

func (t *Term) isOutboundOnly(s *Session) bool {
	return t.cfg.OutboundOnly != nil && t.cfg.OutboundOnly(s.node)
}

// Leave ends a session.
func (t *Term) Leave(s *Session, why error) {
	if t.sessions[s.worker] != s {
		return // it has another by now
	}
	delete(t.sessions, s.worker)
	t.step(scheduler.WorkerLost{Worker: s.worker, Reason: why.Error()})
	t.cfg.Log.Info("worker left", "worker", s.worker, "reason", why)
}

// send gives a worker a message, if it is connected.
func (t *Term) send(w scheduler.WorkerID, m *internalv1.LeaderMessage) {
	if s := t.sessions[w]; s != nil {
		t.sendAfterWelcome(Send{To: s, Message: m})
	}
}

// sendAfterWelcome has a message sent. Welcome goes before everything else.
func (t *Term) sendAfterWelcome(m Send) {
	if m.To.welcomed {
		t.emit(m)
	} else {
		m.To.beforeWelcome = append(m.To.beforeWelcome, m)
	}
}
