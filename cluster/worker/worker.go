package worker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/internal/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/proving"
	"rpp-node/prover/spec"
)

// Config is what a worker is made of.
type Config struct {
	Version, Build string
	// CommandVersion is the newest version of the log's commands that this release knows.
	CommandVersion uint32
	// AggregateSet is the ID of the set whose nodes it proves. If it is empty, Children may be nil.
	AggregateSet []byte

	Leader    Leader
	Keys      Keys
	Circuits  Circuits
	Witnesses Witnesses
	Children  Children
	Peers     Peers  // nil: it gets whole jobs only
	Relays    Relays // nil: attached traces reach it only directly
	// Devices are closed when Run returns.
	Devices []Device
	// TimeLimits returns the present bounds on each part of a user's circuit and on every other part, which apply
	// whatever the leader allows. A nil function or a 0 leaves it to the leader.
	TimeLimits func() (builtIn, circuit time.Duration)

	// Families are measured on each device before the first session, but for those of
	// which Rates remembers a figure (cells a second, by device and family; see
	// Worker.Rates).
	Families []string
	Rates    map[string]map[string]float64

	// Cost predicts what a spec takes on that many threads; nil for the predictions of the prover.
	Cost func(s *spec.Spec, threads int) (proving.Cost, error)

	Log *slog.Logger
	Now func() time.Time
	// Jitter gives numbers from 0 to 1, for pauses.
	Jitter func() float64
}

// Worker proves parts for the leader.
type Worker struct {
	cfg       Config
	sendReady chan struct{} // holds a token if the session may have something to send

	mu            sync.Mutex
	state         *workerstate.State
	parts         map[*workerstate.Part]*part         // waiting or running
	keptWitnesses map[*workerstate.Device]keptWitness // guarded by mu
	values        []*largeValues                      // guarded by mu; the most recently used come first
	changed       chan struct{}

	calibrated bool                    // guarded by mu
	endSession context.CancelCauseFunc // guarded by mu; of the latest session, nil before the first

	ctx        context.Context // of Run
	goroutines sync.WaitGroup  // goroutines of Run
}

// New makes a worker. Run sets it going.
func New(cfg Config) (*Worker, error) {
	if len(cfg.Devices) == 0 || len(cfg.Devices) > workerstate.MaxDevices {
		return nil, fmt.Errorf("worker: got %d devices, but expected 1 to %d", len(cfg.Devices), workerstate.MaxDevices)
	}
	c := workerstate.Config{
		Version: cfg.Version, Build: cfg.Build, CommandVersion: cfg.CommandVersion, AggregateSet: cfg.AggregateSet, CanSplit: cfg.Peers != nil, CanJoin: cfg.Peers != nil,
		KeepsWitness: !device.CanPunchHoles(), Cost: cfg.Cost, Log: cfg.Log, Now: cfg.Now,
	}
	if c.Cost == nil {
		c.Cost = defaultCostFunc()
	}
	for _, d := range cfg.Devices {
		c.Devices = append(c.Devices, d.Info())
	}
	state, err := workerstate.New(c)
	if err != nil {
		return nil, err
	}
	for _, d := range state.Devices {
		maps.Copy(d.Rates, cfg.Rates[d.Name])
	}
	return &Worker{
		cfg:           cfg,
		sendReady:     make(chan struct{}, 1),
		state:         state,
		parts:         map[*workerstate.Part]*part{},
		keptWitnesses: map[*workerstate.Device]keptWitness{},
		changed:       make(chan struct{}),
	}, nil
}

// defaultCostFunc returns a function that predicts the jobs of the built-in families, and the nodes of aggregates.
func defaultCostFunc() func(*spec.Spec, int) (proving.Cost, error) {
	families := new(proving.Predictor)
	return func(s *spec.Spec, threads int) (proving.Cost, error) {
		if jobspec.KindOf(s).Recursive {
			return aggregate.SetOf(s.ChainID).Cost(s, threads)
		}
		return families.Cost(s, threads)
	}
}

// Run works until ctx ends, then gives up what it has and closes the devices. It is
// called once.
func (w *Worker) Run(ctx context.Context) error {
	w.ctx = ctx
	for _, d := range w.state.Devices {
		if dev, ok := w.cfg.Devices[d.Index].(StuckReporter); ok {
			w.goroutines.Go(func() { w.watchStuck(d, dev) })
		}
		w.goroutines.Go(func() { w.watchGPU(d) })
	}
	w.calibrate()
	w.update(func() { w.calibrated = true })
	for _, d := range w.state.Devices {
		w.goroutines.Go(func() { w.announceNextTasks(d) })
	}
	w.goroutines.Go(w.watchLeases)
	w.goroutines.Go(w.runSessions)
	<-ctx.Done()
	w.update(w.state.Close)
	errs := make([]error, len(w.cfg.Devices))
	for i, d := range w.cfg.Devices { // All at once, because one that is stuck takes seconds.
		w.goroutines.Go(func() { errs[i] = d.Close() })
	}
	w.goroutines.Wait()
	w.closeValues()
	return errors.Join(errs...)
}

// update changes the books, and does what follows. change must not wait for anything.
func (w *Worker) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
	for _, e := range w.state.Effects() {
		w.perform(e)
	}
	close(w.changed)
	w.changed = make(chan struct{})
}

// await waits until a condition is true, and reports false if ctx ends first. The books are locked while the condition is
// evaluated, which happens at once and after each update.
func (w *Worker) await(ctx context.Context, condition func() bool) bool {
	for {
		w.mu.Lock()
		met, changed := condition(), w.changed
		w.mu.Unlock()
		if met {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// perform begins what the books ask for. They are locked.
func (w *Worker) perform(e workerstate.Effect) {
	switch e := e.(type) {
	case workerstate.Send:
		w.wakeSender()
	case workerstate.Fetch:
		p := newPart(w.ctx, e.Part, max(stretch.Timeout(workerstate.PeerTimeout), w.state.Lease()))
		w.parts[e.Part] = p
		awaitLinks := w.connectGroup(p)
		w.goroutines.Go(func() { w.fetchInputs(p, e.Grant, awaitLinks) })
	case workerstate.Regrouped:
		if p := w.parts[e.Part]; p != nil && !p.IsHelper() {
			w.regroup(p)
		}
	case workerstate.JobEnded:
		w.handleJobEnded(e.Fence)
	case workerstate.Run:
		p := w.parts[e.Part]
		w.goroutines.Go(func() { w.runPart(p, e.PausedPart != nil) })
	case workerstate.Stop:
		if p := w.parts[e.Part]; e.Running {
			p.cancel() // its device still reads the witness
		} else if p != nil {
			w.removePart(p, false)
		}
	}
}

// removePart ends a part that does not run, with or without success. The books are locked.
func (w *Worker) removePart(p *part, succeeded bool) {
	p.cancel()
	p.inputs.wipe()
	w.releaseWitness(p, !succeeded)
	delete(w.parts, p.Part)
}
