package leaderstate

import (
	"bytes"
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/scheduler"
)

// A worker keeps proving when it loses its connection or when the leader changes, so a worker that connects may already
// hold work. This file is the leader's side of a session, which is one such connection. The worker first announces what
// it holds, and the leader answers with what it may keep:
//
//	worker                leader
//	Hello             ->  NewSession, Term.Join
//	                  <-  Welcome, with a directive for each resident part
//	Heartbeat, Report ->  Session.Parse, Term.Receive
//	(disconnects)         Term.Leave
//
// A part is a device's work on a job under one lease, and a fence is the ID of that lease. The parts that Hello announces
// are called resident. For example, a worker announces a part that it got in Raft term 4 to the leader of term 5. If the
// scheduler adopts the part, the directive tells the worker to keep computing, under a new fence.

// Session is the leader's state for one connection of a worker. A worker has at most one current session, in
// Term.sessions, and messages from its other sessions are ignored. Parse reads only the immutable field worker, so it
// may run on any goroutine. The other fields belong to the Term from the call of Join.
type Session struct {
	worker       scheduler.WorkerID
	node         fsm.NodeID
	version      string // the worker's software version
	aggregateSet []byte // identifies the aggregation programs that the worker has
	hello        scheduler.WorkerJoined
	slowRates    slowRates
	// resident has the parts that Hello announced, and directives collects the scheduler's decisions about them for the
	// Welcome message. Both are nil after the worker has joined.
	resident          map[scheduler.Fence]*part
	directives        []*internalv1.Directive
	welcomed          bool      // messages may be sent; until then they are queued in beforeWelcome
	beforeWelcome     []Send    // messages that must follow the Welcome message
	heartbeatSequence uint64    // the number of the latest heartbeat, which a renewal echoes
	lastHeartbeatAt   time.Time // when the worker joined or sent its last heartbeat
}

// errReplaced ends a session whose worker has opened another.
var errReplaced = errors.New("the worker has opened another session")

// errHeartbeatTimeout ends a session when missing heartbeats have let the lease of a long-running part expire. The
// worker then reconnects and announces the part, so that its work can be kept (see scheduler.Revoke.Recoverable).
var errHeartbeatTimeout = errors.New("the worker's heartbeats have not arrived")

// supersededTimeout is longer than a leader needs to notice that it has been replaced.
const supersededTimeout = 10 * time.Second

// NewSession validates the first message of a worker, which must be Hello. node and name must come from the worker's
// certificate.
func NewSession(node fsm.NodeID, name string, first *internalv1.WorkerMessage) (*Session, error) {
	h := first.GetHello()
	if h == nil {
		return nil, fault.New(fault.CodeField, "session: the first message must be hello")
	}
	e, err := parseHello(scheduler.WorkerID(name), h)
	if err != nil {
		return nil, err
	}
	if err := fsm.CheckPeerVersion(name, e.Level); err != nil {
		return nil, err
	}
	s := &Session{worker: e.Worker, node: node, version: h.Version, aggregateSet: h.AggregateSet, hello: e, resident: map[scheduler.Fence]*part{}}
	s.slowRates = slowRatesOf(h.Devices)
	// announced[i] is the wire form of e.Resident[i], because parseHello concatenates the two lists in the same way.
	// Helping has the parts in which the worker helps with a split proof, and Crew is the group of such a proof.
	announced := slices.Concat(h.Resident, h.Helping)
	for i, r := range e.Resident {
		s.resident[r.Fence] = &part{job: fsm.JobID(r.Job), worker: s.worker, device: r.Device, epoch: announced[i].Epoch, group: announced[i].Crew}
	}
	return s, nil
}

// Join makes s the worker's current session, registers the worker with the scheduler, and sends the Welcome message. It
// closes the session instead if the worker was removed, or if this leader seems to have been replaced.
func (t *Term) Join(s *Session) {
	t.detectSuspension()               // If this process was suspended, that may close sessions, so it comes first.
	if t.members[s.worker] != s.node { // A new worker can connect before StateChanged reports its membership.
		t.syncMembers()
	}
	if t.isRemoved(s) {
		t.emit(CloseSession{s, errRemoved})
		return
	}
	superseded := t.detectSuperseded(s) // may start the timer
	if superseded {
		t.emit(CloseSession{s, errSuperseded})
		return
	}
	if old := t.sessions[s.worker]; old != nil {
		t.emit(CloseSession{old, errReplaced})
	}
	t.sessions[s.worker] = s
	e := s.hello
	s.lastHeartbeatAt = t.cfg.Now()
	e.OutboundOnly = t.isOutboundOnly(s)
	// A newcomer was not a member when this term began, so it has no lease from an earlier leader.
	e.Identity, e.Newcomer = s.node, t.initialMembers[s.worker] != s.node
	// During an upgrade, workers of a release other than the leader's may split proofs among themselves.
	e.OtherRelease = s.version != t.cfg.Version
	// Aggregation jobs need a worker with the leader's aggregation programs. The flag for that is the level's top bit.
	if bytes.Equal(s.aggregateSet, t.cfg.AggregateSet[:]) {
		e.Level |= scheduler.LevelAggregates
	}
	// Work with circuit keys that have expired is useless, so the scheduler must not adopt it.
	e.Resident = slices.DeleteFunc(e.Resident, func(r scheduler.Resident) bool {
		return t.isEpochOver(t.replicatedJob(fsm.JobID(r.Job)), s.resident[r.Fence].epoch)
	})
	// A worker that an operator has drained must get no new work, which takes two steps. e.Draining prevents grants
	// during the join, but the next heartbeat overwrites it. The event Drain lasts, but must follow the join, because the
	// scheduler ignores it for an unknown worker.
	drained := t.drained[s.worker]
	e.Draining = e.Draining || drained
	t.step(e) // The scheduler's actions fill s.directives and s.beforeWelcome.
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

var errSuperseded = errors.New("the worker has a part from a later leader")

// detectSuperseded reports whether this leader should refuse the worker because it has probably been replaced.
//
// A lease from a later Raft term suggests that there is a newer leader, whose leases this leader would cancel if it
// accepted the worker. However, a cluster that was restored from a backup may really have an earlier term, and must not
// refuse its workers for ever. The first such worker therefore starts a timer. If this node still leads after
// supersededTimeout, it accepts them.
func (t *Term) detectSuperseded(s *Session) bool {
	if !slices.ContainsFunc(s.hello.Resident, func(r scheduler.Resident) bool { return r.Fence.Term > t.number }) {
		return false
	}
	if t.laterTermSeenAt.IsZero() {
		t.laterTermSeenAt = t.cfg.Now()
	}
	return t.cfg.Now().Sub(t.laterTermSeenAt) < supersededTimeout
}

// Message is a worker's message that Session.Parse has validated.
type Message struct {
	raw        *internalv1.WorkerMessage
	event      scheduler.Event
	proofErr   *fault.Error // set if a report's proof file is too large or corrupt
	proofBytes int          // the size of a report's proof file, also after DropProofFile
}

// Parse validates a message that follows Hello. After an error, the caller must end the session.
func (s *Session) Parse(raw *internalv1.WorkerMessage) (m Message, err error) {
	m.raw = raw
	switch of := raw.Of.(type) {
	case *internalv1.WorkerMessage_Heartbeat:
		m.event, err = parseHeartbeat(s.worker, of.Heartbeat)
	case *internalv1.WorkerMessage_Dropped:
		m.event = scheduler.Dropped{Worker: s.worker, Fence: fenceOf(of.Dropped.Fence), Started: of.Dropped.Started}
	case *internalv1.WorkerMessage_Report:
		var e scheduler.Report
		e, err = parseReport(s.worker, of.Report)
		if err == nil && e.Outcome == scheduler.Proved {
			e.ProofDigest, m.proofErr = verifyProofDigest(of.Report)
			m.proofBytes = len(of.Report.ProofFile)
		}
		m.event = e
	default:
		err = fault.New(fault.CodeField, "session: unknown kind of message")
	}
	return m, err
}

// Receive handles a worker's message. It ignores the message if s is no longer the worker's current session.
func (t *Term) Receive(s *Session, m Message) {
	t.detectSuspension() // If this process was suspended, that may close sessions, so it comes first.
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
		// The worker answers the revocation of a lease, or hands a part back unasked. The lease must be its own.
		if p := t.parts[e.Fence]; p != nil && p.worker != s.worker {
			return
		}
		// Dropped with Started can be a refusal: if the revocation was conditional (Revoke.IfUnstarted), the worker
		// keeps computing. The record of a started part must therefore stay.
		if !e.Started {
			t.endLease(e.Fence, jobplan.HandedBack)
			t.removePart(e.Fence)
		}
		t.step(e)
	}
}

// isOutboundOnly reports whether other nodes cannot connect to the worker, which then gets whole jobs only.
func (t *Term) isOutboundOnly(s *Session) bool {
	return t.cfg.OutboundOnly != nil && t.cfg.OutboundOnly(s.node)
}

// Leave handles the end of a session, and reports the loss of the worker to the scheduler.
func (t *Term) Leave(s *Session, why error) {
	if t.sessions[s.worker] != s {
		return // The session was already replaced or removed.
	}
	delete(t.sessions, s.worker)
	t.step(scheduler.WorkerLost{Worker: s.worker, Reason: why.Error()})
	t.cfg.Log.Info("worker left", "worker", s.worker, "reason", why)
}

// send sends a message to a worker. The message is dropped if the worker is not connected.
func (t *Term) send(w scheduler.WorkerID, m *internalv1.LeaderMessage) {
	if s := t.sessions[w]; s != nil {
		t.sendAfterWelcome(Send{To: s, Message: m})
	}
}

// sendAfterWelcome emits a message, or queues it if the Welcome message, which must come first, has not been sent.
func (t *Term) sendAfterWelcome(m Send) {
	if m.To.welcomed {
		t.emit(m)
	} else {
		m.To.beforeWelcome = append(m.To.beforeWelcome, m)
	}
}
