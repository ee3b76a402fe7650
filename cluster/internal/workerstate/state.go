package workerstate

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

// Config describes the worker that a State belongs to.
type Config struct {
	Version, Build     string
	CommandVersion     uint32 // the newest version of the Raft log's commands that this release knows
	AggregateSet       []byte // the ID of the set of aggregation programs that the worker has; empty for none
	CanSplit           bool   // the worker can take part in split proofs
	CopiesWholeWitness bool   // its devices cannot free a witness piece by piece while they copy it
	Devices            []Info
	// Cost predicts the resources that a job needs on that many threads.
	Cost func(s *spec.Spec, threads int) (engine.Cost, error)
	Log  *slog.Logger
	Now  func() time.Time
}

// State holds a worker's parts, its devices' queues and its unacknowledged reports. A part is one device's work on one
// job (see Part). The leader assigns it with a grant, which begins a lease, and its fence is the ID of that lease. A
// report is the result of a part, and a session is one connection to the leader.
//
// The owner calls an input method, such as Receive or RunDone, and then performs what Effects returns. State has no
// lock, so the owner must serialise these calls.
//
// Where a part is recorded depends on its phase:
//
//	waiting    in parts, and in its device's queue
//	running    in parts, and as its device's running part or preemptor (the part for which the former is paused)
//	finished   in parts, and in reports
//	abandoned  nowhere, except that a part that was running occupies its device until RunDone
type State struct {
	Devices []*Device // as in Config

	cfg            Config
	createdAt      time.Time       // distinguishes this process from earlier processes of the worker
	parts          map[Fence]*Part // waiting, running or finished
	reports        []*Part         // finished, oldest first
	session        *Session        // nil unless a leader has welcomed the current session
	failedSessions int             // sessions that have failed or ended since the backoff was reset
	draining       bool            // the worker accepts no further parts
	reclaimAt      time.Time       // when the machine will be shut down (see Reclaim); zero without a notice
	reviewAt       time.Time       // when handBackLateParts runs again; zero unless parts wait after a notice
	relayTime      float64         // see SetRelayTime; zero until it is measured
	effects        []Effect        // collected for the next call of Effects
	heartbeatNow   bool            // the next call of Effects queues an extra heartbeat
}

// Effect is an action that the owner of a State must perform. It is one of the types below.
type Effect interface{ effect() }

// Send signals that Session.Next has a message to send.
type Send struct{}

// Fetch asks the owner to get a part's inputs (its witness and key), and then to call State.FetchDone, unless Stop
// comes first.
type Fetch struct {
	Part  *Part
	Grant *internalv1.Grant
}

// Run asks the owner to run a part on its device, and then to call State.RunDone exactly once, even after Stop.
type Run struct {
	Part       *Part
	PausedPart *Part // the running part that is paused meanwhile, or nil
}

// Regrouped says that the participants of a split proof, which several devices make together, have changed (see
// Part.Participants).
type Regrouped struct{ Part *Part }

// JobEnded says that no other grant of the job is expected to follow the helper's part with this fence, so its witness
// need not be kept. The part may already have been removed from the State.
type JobEnded struct{ Fence Fence }

// Stop asks the owner to cancel all work for a part, which has been removed from the State.
type Stop struct {
	Part    *Part
	Running bool // the part is on its device, so State.RunDone must still follow
}

func (Send) effect()      {}
func (Fetch) effect()     {}
func (Run) effect()       {}
func (Regrouped) effect() {}
func (JobEnded) effect()  {}
func (Stop) effect()      {}

// New returns a State without parts and without a session.
func New(cfg Config) (*State, error) {
	s := &State{cfg: cfg, parts: map[Fence]*Part{}}
	for i, info := range cfg.Devices {
		if s.device(info.Name) != nil {
			return nil, fmt.Errorf("worker: two devices have the name %q", info.Name)
		}
		s.Devices = append(s.Devices, &Device{
			Info: info, Index: i, Rates: map[string]float64{}, CPUFallbackRates: map[string]float64{}, calibrated: map[string]float64{},
		})
	}
	s.linkSiblingSlots()
	s.createdAt = cfg.Now()
	return s, nil
}

func (s *State) device(name string) *Device {
	for _, d := range s.Devices {
		if d.Name == name {
			return d
		}
	}
	return nil
}

// Effects starts the parts that are ready, and then returns and clears the pending effects, in order. It also publishes
// the snapshot from which heartbeats are built until the next call.
func (s *State) Effects() (list []Effect) {
	for _, d := range s.Devices {
		s.startNext(d)
	}
	if s.session != nil {
		s.session.snapshot.Store(s.snapshot())
		if s.heartbeatNow {
			s.session.QueueHeartbeat(s.cfg.Now())
			s.emit(Send{})
		}
	}
	list = s.effects
	s.effects = nil
	s.heartbeatNow = false
	return list
}

func (s *State) emit(e Effect) { s.effects = append(s.effects, e) }

// Parts returns the waiting, running and finished parts, sorted by fence.
func (s *State) Parts() []*Part {
	return slices.SortedFunc(maps.Values(s.parts), func(p, q *Part) int { return p.fence.Compare(q.fence) })
}

// Close abandons all parts, and makes the worker decline further grants.
func (s *State) Close() {
	s.draining = true
	for _, p := range s.Parts() {
		s.abandon(p)
	}
}

// send queues a message in the current session. Without a session, it discards the message.
func (s *State) send(m *internalv1.WorkerMessage) {
	if s.session != nil {
		s.session.enqueue(m)
		s.emit(Send{})
	}
}

// abandon removes a part and its report from the State, and emits Stop. It does not notify the leader.
func (s *State) abandon(p *Part) {
	if p.abandoned {
		return
	}
	p.abandoned, p.report = true, nil
	delete(s.parts, p.fence)
	same := func(q *Part) bool { return q == p }
	p.Device.queue = slices.DeleteFunc(p.Device.queue, same)
	s.reports = slices.DeleteFunc(s.reports, same)
	s.emit(Stop{p, p.phase == running})
}

// changeFence records a part, and its report if it has one, under a new fence.
func (s *State) changeFence(p *Part, f Fence) {
	delete(s.parts, p.fence)
	p.fence = f
	s.parts[f] = p
	if p.report != nil {
		p.report = proto.CloneOf(p.report) // Another goroutine may be sending the original.
		p.report.Fence = f.Message()
	}
}
