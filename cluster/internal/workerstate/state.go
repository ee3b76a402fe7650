package workerstate

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

// Config is what books are kept by.
type Config struct {
	Version, Build string
	CommandVersion uint32 // the newest version of the log's commands that this release knows
	AggregateSet   []byte // the ID of the set whose nodes it proves; empty for none
	CanSplit       bool   // it takes seats in proofs that are split
	CanJoin        bool   // it joins running proofs, and lets others join its own
	KeepsWitness   bool   // its devices can free a witness only after they have copied all of it
	Devices        []Info
	// Cost predicts what a spec takes on that many threads.
	Cost func(s *spec.Spec, threads int) (proving.Cost, error)
	Log  *slog.Logger
	Now  func() time.Time
}

// State are a worker's parts, queues and reports.
type State struct {
	Devices []*Device // as in Config

	cfg            Config
	createdAt      time.Time       // tells this process from earlier processes of the worker
	parts          map[Fence]*Part // waiting, running or finished
	reports        []*Part         // finished, oldest first
	session        *Session        // that is open, once it is welcome
	failedSessions int             // sessions in a row that did not last
	draining       bool
	reclaimAt      time.Time // zero if there is no notice
	effects        []Effect
	heartbeatNow   bool // Effects sends a heartbeat ahead of its time
}

// Effect is what the owner is to do: one of the types below.
type Effect interface{ effect() }

// Send says that the session has something for Session.Next.
type Send struct{}

// Fetch gets what a part is proved from. State.FetchDone hears of it, unless Stop comes first.
type Fetch struct {
	Part  *Part
	Grant *internalv1.Grant
}

// Run has a part's device work on it. State.RunDone hears of it once, even after Stop.
type Run struct {
	Part       *Part
	PausedPart *Part // the running part that is paused meanwhile, or nil
}

// Regrouped says that Part.Participants has changed.
type Regrouped struct{ Part *Part }

// JobEnded says that the job of the part with this fence has ended, so its witness is of no further use. The part may have left the books.
type JobEnded struct{ Fence Fence }

// Stop ends what is done for a part: it has left the books.
type Stop struct {
	Part    *Part
	Running bool
}

func (Send) effect()      {}
func (Fetch) effect()     {}
func (Run) effect()       {}
func (Regrouped) effect() {}
func (JobEnded) effect()  {}
func (Stop) effect()      {}

// New opens empty books.
func New(cfg Config) (*State, error) {
	s := &State{cfg: cfg, parts: map[Fence]*Part{}}
	for i, info := range cfg.Devices {
		if s.device(info.Name) != nil {
			return nil, fmt.Errorf("worker: two devices have the name %q", info.Name)
		}
		s.Devices = append(s.Devices, &Device{Info: info, Index: i, Rates: map[string]float64{}, CPUFallbackRates: map[string]float64{}})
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

// Effects takes what is to be done, in order. Heartbeats tell of the books as they are then.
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

// Parts lists what waits, runs or is finished, by fence.
func (s *State) Parts() []*Part {
	return slices.SortedFunc(maps.Values(s.parts), func(p, q *Part) int { return p.fence.Compare(q.fence) })
}

// Close gives everything up, and takes nothing more.
func (s *State) Close() {
	s.draining = true
	for _, p := range s.Parts() {
		s.abandon(p)
	}
}

// send gives a message to the open session, if there is one.
func (s *State) send(m *internalv1.WorkerMessage) {
	if s.session != nil {
		s.session.enqueue(m)
		s.emit(Send{})
	}
}

// abandon takes a part out of the books and stops what is done for it.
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

// changeFence puts a part under another fence.
func (s *State) changeFence(p *Part, f Fence) {
	delete(s.parts, p.fence)
	p.fence = f
	s.parts[f] = p
	if p.report != nil {
		p.report = proto.CloneOf(p.report) // the other may be on its way out
		p.report.Fence = f.Message()
	}
}
