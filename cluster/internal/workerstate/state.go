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
	b := &State{cfg: cfg, parts: map[Fence]*Part{}}
	for i, info := range cfg.Devices {
		if b.device(info.Name) != nil {
			return nil, fmt.Errorf("worker: two devices have the name %q", info.Name)
		}
		b.Devices = append(b.Devices, &Device{Info: info, Index: i, Rates: map[string]float64{}, CPUFallbackRates: map[string]float64{}})
	}
	b.linkSiblingSlots()
	b.createdAt = cfg.Now()
	return b, nil
}

func (b *State) device(name string) *Device {
	for _, d := range b.Devices {
		if d.Name == name {
			return d
		}
	}
	return nil
}

// Effects takes what is to be done, in order. Heartbeats tell of the books as they are then.
func (b *State) Effects() (list []Effect) {
	for _, d := range b.Devices {
		b.startNext(d)
	}
	if b.session != nil {
		b.session.snapshot.Store(b.snapshot())
		if b.heartbeatNow {
			b.session.QueueHeartbeat(b.cfg.Now())
			b.emit(Send{})
		}
	}
	list, b.effects, b.heartbeatNow = b.effects, nil, false
	return list
}

func (b *State) emit(e Effect) { b.effects = append(b.effects, e) }

// Parts lists what waits, runs or is finished, by fence.
func (b *State) Parts() []*Part {
	return slices.SortedFunc(maps.Values(b.parts), func(p, q *Part) int { return p.fence.Compare(q.fence) })
}

// Close gives everything up, and takes nothing more.
func (b *State) Close() {
	b.draining = true
	for _, p := range b.Parts() {
		b.abandon(p)
	}
}

// send gives a message to the open session, if there is one.
func (b *State) send(m *internalv1.WorkerMessage) {
	if b.session != nil {
		b.session.enqueue(m)
		b.emit(Send{})
	}
}

// abandon takes a part out of the books and stops what is done for it.
func (b *State) abandon(p *Part) {
	if p.abandoned {
		return
	}
	p.abandoned, p.report = true, nil
	delete(b.parts, p.fence)
	same := func(q *Part) bool { return q == p }
	p.Device.queue = slices.DeleteFunc(p.Device.queue, same)
	b.reports = slices.DeleteFunc(b.reports, same)
	b.emit(Stop{p, p.phase == running})
}

// changeFence puts a part under another fence.
func (b *State) changeFence(p *Part, f Fence) {
	delete(b.parts, p.fence)
	p.fence = f
	b.parts[f] = p
	if p.report != nil {
		p.report = proto.CloneOf(p.report) // the other may be on its way out
		p.report.Fence = f.Message()
	}
}
