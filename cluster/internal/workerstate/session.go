package workerstate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/engine/capability"
	"rpp-node/scheduler"
)

// Session is the worker's side of one connection to a leader. OpenSession creates it with a Hello, which lists the
// devices and the parts (granted work) that remain from earlier sessions. The leader's Welcome makes it the current
// session, and SessionEnded ends it.
//
// State never blocks on the connection. It queues messages here, and the owner takes them with Next. The exported
// methods of Session do not need the lock of the State.
type Session struct {
	Hello *internalv1.WorkerMessage // the first message, which the owner sends itself
	// Welcome sets these: how often the owner must call QueueHeartbeat, and how long the leader may be silent.
	HeartbeatInterval, Lease time.Duration

	openedAt   time.Time
	helloParts []*Part // the parts that Hello lists
	// handedBack lists the started parts that the worker has given up so that the leader can grant them elsewhere. An
	// entry stays until the leader has answered a heartbeat without it.
	handedBack []Fence
	snapshot   atomic.Pointer[snapshot] // what QueueHeartbeat needs from the State, readable without its lock

	mu                sync.Mutex // guards the rest
	heartbeatSequence uint64
	unanswered        map[uint64]sentHeartbeat  // by sequence number
	pendingHeartbeat  *internalv1.WorkerMessage // nil unless a heartbeat waits to be sent
	queue             []*internalv1.WorkerMessage
	// ackedSteps has, for each part, the number of timeline steps that the leader has received in this session.
	ackedSteps map[Fence]int
}

// offer describes a device for Hello. CardBytes is the memory of its GPU.
func (d *Device) offer() *internalv1.DeviceOffer {
	o := &internalv1.DeviceOffer{
		Name: d.Name, Kind: d.Kind, Threads: uint32(d.Threads), MemoryBytes: uint64(max(d.MemoryBytes, 0)),
		Rates: map[string]float64{}, VariantRates: map[string]float64{}, Uuid: d.UUID, SetAside: d.gpuSetAside, Pauses: d.CanPause,
		Stuck: d.stuck, CardBytes: uint64(d.GPUMemoryBytes), HostBytes: uint64(d.HostBytes),
	}
	o.Supports = uint64(capability.CPU)
	if scheduler.IsGPU(d.Kind) {
		o.Supports = uint64(capability.GPU)
	}
	for key, rate := range d.currentRates() {
		if !d.gpuSetAside { // A leader would take a past slowdown for the device's normal speed, and might never try it again.
			rate = max(rate, d.calibrated[key])
		}
		if strings.Contains(key, "/") { // The key is "family/variant" for one size of a circuit, or else just "family".
			o.VariantRates[key] = rate
		} else {
			o.Rates[key] = rate
		}
	}
	return o
}

// helloEntry describes a part for Hello.
func (p *Part) helloEntry() *internalv1.Resident {
	return &internalv1.Resident{
		Job:      p.Job[:],
		Fence:    p.fence.Message(),
		Device:   p.Device.Name,
		Started:  p.phase != waiting,
		Finished: p.phase == finished,
		Epoch:    p.epoch,
		Crew:     p.currentGroup(),                   // the group of a split proof
		Fed:      p.hasWitness(),                     // It has or will inherit its attached witness.
		Preempts: p.preempts,                         // Another part may be paused for it.
		Spoiled:  p.report.GetJournal().GetSpoiled(), // The group's combined results were invalid.
		Plan:     p.plan,
	}
}

// SetRelayTime takes the nanoseconds in which one core receives a byte and passes it on. The next heartbeat reports them.
func (s *State) SetRelayTime(nanos float64) { s.relayTime = nanos }

// OpenSession returns a new session with its Hello. The session is not used until Welcome accepts the leader's answer.
func (s *State) OpenSession() *Session {
	session := &Session{openedAt: s.cfg.Now(), helloParts: s.Parts(), unanswered: map[uint64]sentHeartbeat{}}
	h := &internalv1.Hello{
		Version:        s.cfg.Version,
		Build:          s.cfg.Build,
		CommandVersion: s.cfg.CommandVersion,
		AggregateSet:   s.cfg.AggregateSet,
		Draining:       s.draining,
		Shares:         s.cfg.CanSplit,
		FreesWitness:   !s.cfg.CopiesWholeWitness,
		Process:        uint64(s.createdAt.UnixNano()), // It changes when the worker restarts.
		KnownPlans:     knownPlans(),
		RelayNsPerByte: s.relayTime,
	}
	for _, d := range s.Devices {
		h.Devices = append(h.Devices, d.offer())
	}
	for _, p := range session.helloParts {
		if p.IsHelper() {
			h.Helping = append(h.Helping, p.helloEntry())
		} else {
			h.Resident = append(h.Resident, p.helloEntry())
		}
	}
	session.Hello = &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: h}}
	return session
}

// Welcome processes the leader's first message, and makes the session the current session. It resends all reports that
// no leader has acknowledged. After an error, the owner must end the session.
func (s *State) Welcome(session *Session, first *internalv1.LeaderMessage) error {
	m := first.GetWelcome()
	if m == nil {
		return fmt.Errorf("worker: the leader's first message is %T, but must be a welcome", first.GetOf())
	}
	interval, lease := time.Duration(m.HeartbeatMs)*time.Millisecond, time.Duration(m.LeaseMs)*time.Millisecond
	validInterval := MinHeartbeat <= interval && interval <= MaxHeartbeat
	validLease := interval <= lease && lease <= MaxLease
	if !validInterval || !validLease {
		return fmt.Errorf("worker: the leader sent an invalid combination of heartbeat interval %s and lease duration %s", interval, lease)
	}
	s.cfg.Log.Info("session with the leader", "leader", m.Leader, "term", m.Term)
	session.HeartbeatInterval, session.Lease = interval, lease
	s.session = session
	s.applyDirectives(m.Directives)
	for _, p := range s.reports {
		s.send(reportMessage(p.report))
	}
	return nil
}

// applyDirectives abandons the parts in Hello that the leader does not keep. The other parts get a fresh lease, under a
// new fence (lease ID) if the leader names one.
func (s *State) applyDirectives(directives []*internalv1.Directive) {
	newFences := map[Fence]Fence{} // for each part to keep, by its present fence
	for _, d := range directives {
		if d.Order == internalv1.Order_ORDER_KEEP_COMPUTING {
			newFences[FenceOf(d.Fence)] = FenceOf(cmp.Or(d.Renewed, d.Fence))
		}
	}
	var kept []*Part
	for _, p := range s.session.helloParts {
		switch renewed, keep := newFences[p.fence]; {
		case p.abandoned: // It has been abandoned since the Hello.
		case !keep:
			s.cfg.Log.Info("part abandoned: the leader no longer needs it", "fence", p.fence)
			s.abandon(p)
		default:
			// All kept parts leave the map before any returns, because a new fence may equal another part's old fence.
			delete(s.parts, p.fence)
			p.fence, p.deadline = renewed, s.cfg.Now().Add(s.session.Lease)
			kept = append(kept, p)
		}
	}
	for _, p := range kept {
		s.changeFence(p, p.fence) // This puts the part back, and gives its report the new fence.
	}
}

// Receive processes a message that follows the leader's Welcome. After an error, the owner must end the session.
func (s *State) Receive(m Message) error {
	switch of := m.raw.GetOf().(type) {
	case *internalv1.LeaderMessage_Grant:
		s.handleGrant(m)
	case *internalv1.LeaderMessage_Revoke:
		s.handleRevoke(of.Revoke)
	case *internalv1.LeaderMessage_Regroup:
		s.handleRegroup(of.Regroup)
	case *internalv1.LeaderMessage_Renewal:
		s.handleRenewal(of.Renewal)
	case *internalv1.LeaderMessage_Taken:
		s.handleReportAck(FenceOf(of.Taken.GetFence()))
	default:
		return fmt.Errorf("worker: unexpected message %T from the leader", of)
	}
	return nil
}

// SessionEnded records the end of a session, or of an attempt to open a session, and returns how long to wait before
// the next attempt. jitter is a random number from 0 to 1.
func (s *State) SessionEnded(jitter float64) time.Duration {
	// Only a session that has lasted resets the backoff. A session that ends at once may have been replaced by another
	// session, for instance from a copy of this node.
	if s.session != nil && s.cfg.Now().Sub(s.session.openedAt) > ReconnectDelayMax {
		s.failedSessions = 0
	}
	const doublingsMax = 10 // This only prevents an overflow.
	delay := min(reconnectDelayMin<<min(s.failedSessions, doublingsMax), ReconnectDelayMax)
	s.session = nil
	s.failedSessions++
	return delay/2 + time.Duration(jitter*float64(delay/2))
}

func (s *Session) enqueue(m *internalv1.WorkerMessage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, m)
}

// Next removes and returns the next message to send, or nil. A heartbeat goes before all queued messages.
func (s *Session) Next() (m *internalv1.WorkerMessage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	m = s.pendingHeartbeat
	s.pendingHeartbeat = nil
	if m != nil {
		// The heartbeat overtakes the queued reports, so it must list their leases to keep them alive.
		listQueuedReports(m.GetHeartbeat(), s.queue)
	} else if len(s.queue) > 0 {
		m = s.queue[0]
		s.queue = slices.Delete(s.queue, 0, 1)
	}
	return m
}
