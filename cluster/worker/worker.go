package worker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
)

// Config holds a worker's settings and dependencies.
type Config struct {
	Version, Build string
	// CommandVersion is the newest version of the Raft log's commands that this release knows.
	CommandVersion uint32
	// AggregateSet is the ID of the set of aggregation programs that the worker has. If it is empty, Children may be
	// nil.
	AggregateSet []byte

	Leader    Leader
	Keys      Keys
	Circuits  Circuits
	Witnesses Witnesses
	Children  Children
	Peers     Peers  // if nil, the worker is not used in split proofs, which several devices make together
	Relays    Relays // if nil, a submitting program can send attached traces only directly, not through a voter
	// Devices are closed when Run returns.
	Devices []Device
	// TimeLimits returns the worker's current time limits for a part of a built-in circuit and of a user's circuit.
	// They apply even if the leader allows more. With a nil function or a 0, only the leader's limit applies.
	TimeLimits func() (builtIn, circuit time.Duration)

	// Families lists the circuit families on which each CPU device is calibrated before the first session with the
	// leader. A family is skipped if Rates has a saved rate for it (trace cells per second, by device and family; see
	// Worker.Rates).
	Families []string
	Rates    map[string]map[string]float64

	// MeasureRelayTime returns the nanoseconds in which one core receives a byte and passes it on (see package relaycost).
	// If it is nil, the leader estimates that time.
	MeasureRelayTime func() (float64, error)

	// Cost predicts the resources that a job needs on that many threads. If it is nil, the prover's predictions apply.
	Cost func(s *spec.Spec, threads int) (engine.Cost, error)

	Log *slog.Logger
	Now func() time.Time
	// Jitter returns random numbers from 0 to 1, for the backoff between sessions.
	Jitter func() float64
}

// Worker proves parts for the leader. A part is one device's work on one job.
//
// The decisions are made by state, a state machine without I/O. Its events go through update, which performs
// the resulting effects and wakes all goroutines that wait in await. mu is never held during a blocking call.
type Worker struct {
	cfg       Config
	sendReady chan struct{} // holds a token if the session may have something to send

	mu            sync.Mutex // guards the fields from here to endSession
	state         *workerstate.State
	parts         map[*workerstate.Part]*part         // waiting or running
	keptWitnesses map[*workerstate.Device]keptWitness // kept for a takeover of a split proof; at most one per device
	spareFiles    map[*workerstate.Device]*spareFile  // for the next witness of an idle device
	values        []*largeValues                      // cached preprocessed values; the most recently used come first
	changed       chan struct{}                       // closed and replaced by every update

	calibrated bool                    // Run has finished calibrating the devices
	endSession context.CancelCauseFunc // ends the latest session; nil before the first

	ctx        context.Context // of Run
	goroutines sync.WaitGroup  // goroutines of Run
}

// New returns a worker, which does nothing until Run is called.
func New(cfg Config) (*Worker, error) {
	if len(cfg.Devices) == 0 || len(cfg.Devices) > workerstate.MaxDevices {
		return nil, fmt.Errorf("worker: got %d devices, but expected 1 to %d", len(cfg.Devices), workerstate.MaxDevices)
	}
	c := workerstate.Config{
		Version: cfg.Version, Build: cfg.Build, CommandVersion: cfg.CommandVersion, AggregateSet: cfg.AggregateSet, CanSplit: cfg.Peers != nil,
		CopiesWholeWitness: !device.CanPunchHoles(), Cost: cfg.Cost, Log: cfg.Log, Now: cfg.Now,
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
		spareFiles:    map[*workerstate.Device]*spareFile{},
		changed:       make(chan struct{}),
	}, nil
}

// defaultCostFunc returns a function that predicts the jobs of the built-in families, and the nodes of aggregates.
func defaultCostFunc() func(*spec.Spec, int) (engine.Cost, error) {
	families := new(family.Predictor)
	return func(s *spec.Spec, threads int) (engine.Cost, error) {
		if jobspec.KindOf(s).Recursive {
			return aggregate.SetOf(s.ChainID).Cost(s, threads)
		}
		return families.Cost(s, threads)
	}
}

// Run works until ctx ends, then abandons all parts and closes the devices. It must be called only once.
func (w *Worker) Run(ctx context.Context) error {
	w.ctx = ctx
	for _, d := range w.state.Devices {
		if dev, ok := w.cfg.Devices[d.Index].(StuckReporter); ok {
			w.goroutines.Go(func() { w.watchStuck(d, dev) })
		}
		w.goroutines.Go(func() { w.watchGPU(d) })
	}
	w.calibrate()
	w.calibrateTransfers()
	w.update(func() { w.calibrated = true })
	for _, d := range w.state.Devices {
		w.goroutines.Go(func() { w.announceNextTasks(d) })
	}
	w.goroutines.Go(w.watchLeases)
	w.goroutines.Go(w.runSessions)
	<-ctx.Done()
	w.update(w.state.Close)
	errs := make([]error, len(w.cfg.Devices))
	for i, d := range w.cfg.Devices { // In parallel, because closing a stuck device takes seconds.
		w.goroutines.Go(func() { errs[i] = d.Close() })
	}
	w.goroutines.Wait()
	w.closeValues()
	return errors.Join(errs...)
}

// update calls change with w.mu held, performs the effects that the state machine then asks for, and wakes the waiting
// goroutines. change must not block.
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

// await waits until a condition is true, and reports false if ctx ends first. It evaluates the condition with w.mu
// held, at once and after each update.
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

// perform starts the action for an effect, without blocking. The caller must hold w.mu.
func (w *Worker) perform(e workerstate.Effect) {
	switch e := e.(type) {
	case workerstate.Send:
		w.wakeSender()
	case workerstate.Fetch:
		// The last argument is the part's timeout for its peers, the other workers of a split proof.
		p := newPart(w.ctx, e.Part, max(stretch.Timeout(workerstate.PeerTimeout), w.state.Lease()))
		p.witness.size = boundedOffset(e.Grant.WitnessBytes)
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
		if p := w.parts[e.Part]; e.Running { // p is nil if the part has already finished, but not while it runs.
			p.cancel() // The device still reads the witness, so runPart removes the part later.
		} else if p != nil {
			w.removePart(p, false)
		}
	}
}

// removePart cancels a part that is not on its device, and wipes or releases its witness. The caller must hold w.mu.
func (w *Worker) removePart(p *part, succeeded bool) {
	p.cancel()
	p.inputs.wipe()
	delete(w.parts, p.Part)
	w.releaseWitness(p, !succeeded)
}
