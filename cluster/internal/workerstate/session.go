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
	"rpp-node/prover/capability"
	"rpp-node/scheduler"
)

// Session is one with a leader. Nobody waits for its stream: messages queue up, bounded by the
// parts that there are.
type Session struct {
	Hello *internalv1.WorkerMessage // goes first
	// Once it is welcome: how often to Beat, and how long the leader may be silent.
	Every, Lease time.Duration

	began time.Time
	known []*Part // that Hello names
	// returned lists the running parts that were handed back, until the leader has answered a heartbeat without them.
	returned []Fence
	snapshot atomic.Pointer[snapshot]

	mu    sync.Mutex // guards the rest
	beats uint64
	sent  map[uint64]announced
	beat  *internalv1.WorkerMessage
	queue []*internalv1.WorkerMessage
	// stepsTaken has, by part, the number of ended steps that the leader has received in this session.
	stepsTaken map[Fence]int
}

func (d *Device) offer() *internalv1.DeviceOffer {
	o := &internalv1.DeviceOffer{
		Name: d.Name, Kind: d.Kind, Threads: uint32(d.Threads), MemoryBytes: uint64(max(d.MemoryBytes, 0)),
		Rates: map[string]float64{}, VariantRates: map[string]float64{}, Uuid: d.UUID, SetAside: d.aside, Pauses: d.Pauses,
		CardBytes: uint64(d.GPUMemoryBytes), HostBytes: uint64(d.HostBytes),
	}
	if o.Supports = uint64(capability.CPU); scheduler.IsGPU(d.Kind) {
		o.Supports = uint64(capability.GPU)
	}
	if d.stuck {
		o.Stuck, o.MemoryBytes = true, 1
	}
	for key, rate := range d.rates() {
		if strings.Contains(key, "/") {
			o.VariantRates[key] = rate
		} else {
			o.Rates[key] = rate
		}
	}
	return o
}

// Open begins a session.
func (b *State) Open() *Session {
	s := &Session{began: b.cfg.Now(), known: b.Parts(), sent: map[uint64]announced{}}
	h := &internalv1.Hello{
		Version: b.cfg.Version, Build: b.cfg.Build, CommandVersion: b.cfg.Commands, AggregateSet: b.cfg.AggregateSet,
		Draining: b.drain, Shares: b.cfg.Shares, Grows: b.cfg.Grows, FreesWitness: !b.cfg.KeepsWitness, Process: uint64(b.opened.UnixNano()),
		GrowsFrugally: b.cfg.Grows, KnownPlans: knownPlans(),
	}
	for _, d := range b.Devices {
		h.Devices = append(h.Devices, d.offer())
	}
	for _, p := range s.known {
		list := &h.Resident
		if p.IsHelper() {
			list = &h.Helping
		}
		*list = append(*list, &internalv1.Resident{
			Job: p.Job[:], Fence: p.fence.Message(), Device: p.Device.Name, Started: p.phase != waiting, Finished: p.phase == finished,
			Epoch: p.epoch, Crew: p.currentGroup(), Fed: p.hasWitness(), Preempts: p.preempts, Spoiled: p.report.GetJournal().GetSpoiled(),
			Plan: p.plan,
		})
	}
	s.Hello = &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: h}}
	return s
}

// Welcome takes the leader's first message. An error ends the session.
func (b *State) Welcome(s *Session, first *internalv1.LeaderMessage) error {
	m := first.GetWelcome()
	if m == nil {
		return fmt.Errorf("worker: the leader's first message is %T, but must be a welcome", first.GetOf())
	}
	every, lease := time.Duration(m.HeartbeatMs)*time.Millisecond, time.Duration(m.LeaseMs)*time.Millisecond
	if every < MinHeartbeat || every > MaxHeartbeat || lease < every || lease > MaxLease {
		return fmt.Errorf("worker: the leader sent an invalid combination of heartbeat interval %s and lease duration %s", every, lease)
	}
	b.cfg.Log.Info("session with the leader", "leader", m.Leader, "term", m.Term)
	s.Every, s.Lease, b.session = every, lease, s
	b.applyDirectives(m.Directives)
	for _, p := range b.reports {
		b.send(reportMessage(p.report))
	}
	return nil
}

// applyDirectives gives up those parts of Hello that the leader does not want kept.
func (b *State) applyDirectives(directives []*internalv1.Directive) {
	keep := map[Fence]Fence{}
	for _, d := range directives {
		if d.Order == internalv1.Order_ORDER_KEEP_COMPUTING {
			keep[FenceOf(d.Fence)] = FenceOf(cmp.Or(d.Renewed, d.Fence))
		}
	}
	var kept []*Part
	for _, p := range b.session.known {
		switch renewed, ok := keep[p.fence]; {
		case p.abandoned:
		case !ok:
			b.cfg.Log.Info("part abandoned: the leader no longer needs it", "fence", p.fence)
			b.abandon(p)
		default: // all leave their old fences before any takes its new one
			delete(b.parts, p.fence)
			p.fence, p.deadline = renewed, b.cfg.Now().Add(b.session.Lease)
			kept = append(kept, p)
		}
	}
	for _, p := range kept {
		b.changeFence(p, p.fence)
	}
}

// Receive does what a later message asks. An error ends the session.
func (b *State) Receive(m Message) error {
	switch of := m.raw.GetOf().(type) {
	case *internalv1.LeaderMessage_Grant:
		b.handleGrant(m)
	case *internalv1.LeaderMessage_Revoke:
		b.handleRevoke(of.Revoke)
	case *internalv1.LeaderMessage_Regroup:
		b.handleRegroup(of.Regroup)
	case *internalv1.LeaderMessage_Renewal:
		b.handleRenewal(of.Renewal)
	case *internalv1.LeaderMessage_Taken:
		b.handleTaken(FenceOf(of.Taken.GetFence()))
	default:
		return fmt.Errorf("worker: unexpected message %T from the leader", of)
	}
	return nil
}

// Broken ends a session, or an attempt to open one, and says how long to pause before the next.
// chance is from 0 to 1.
func (b *State) Broken(chance float64) time.Duration {
	// One that ends at once was taken over: by a copy of this node, for instance.
	if b.session != nil && b.cfg.Now().Sub(b.session.began) > PauseMax {
		b.refused = 0
	}
	d := min(pauseMin<<min(b.refused, 10), PauseMax)
	b.session = nil
	b.refused++
	return d/2 + time.Duration(chance*float64(d/2))
}

func (s *Session) post(m *internalv1.WorkerMessage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, m)
}

// Next takes the message to send, nil if there is none.
func (s *Session) Next() (m *internalv1.WorkerMessage) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if m, s.beat = s.beat, nil; m != nil {
		listOvertaken(m.GetHeartbeat(), s.queue)
	} else if len(s.queue) > 0 {
		m = s.queue[0]
		s.queue = slices.Delete(s.queue, 0, 1)
	}
	return m
}
