package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// Options say how the processes of a device run.
type Options struct {
	Name, Kind string
	// Command starts a process that serves the device protocol on its standard input and
	// output (device.Serve); Env is its environment.
	Command []string
	Env     []string
	Threads int
	// MemoryBytes bounds its memory, 0 for no bound. See EnforcesMemory and FitMemory.
	MemoryBytes int64
	// GPUBytes, for a GPU, is offered in place of MemoryBytes: the peak on a processor of the largest proof
	// that fits. Its process has time to compile kernels, and no RLIMIT_DATA, which counts what drivers map.
	GPUBytes int64
	// GPUMemoryBytes is what a job may take of that GPU.
	GPUMemoryBytes int64
	// ContextFraction is the fraction of the GPU's memory that the driver takes for the processes of the other slots.
	ContextFraction float64
	// SharedGPU, if set, makes the device a slot of a GPU. While that is set aside, CPUCommand replaces Command.
	SharedGPU  *SharedGPU
	CPUCommand []string
	// UsesGPU says that Command uses a GPU although the device has no Card.
	UsesGPU bool
	// Nice is added to the worker's nice value, so that the worker's own threads go first.
	Nice int
	CPUs []int // that it may run on, on Linux; empty for all
	Log  *slog.Logger
	Now  func() time.Time

	// Tests replace the signal, to have a process that cannot be killed, and the time limits.
	kill        func(*os.Process)
	haltTimeout time.Duration
	killTimeout time.Duration

	startTimeout, calibrateTimeout time.Duration
	stopTimeout, idleStopTimeout   time.Duration
}

// DefaultNice is the priority of a device below its worker.
const DefaultNice = 5

// Device is a device in a process of its own. Calls may come from any goroutine; tasks run
// one after another, except for a task that pauses another.
type Device struct {
	o         Options
	watchdogs *watchdogs
	info      worker.Info
	lockToken chan struct{} // holds one token: who has it owns the fields below

	current          *process         // nil if the last one has ended
	pendingStart     chan startResult // nil unless the next one is on its way
	awaitedTaskID    uint64           // the task whose answer Run waits for
	failureCount     int              // processes that ended by themselves since the last answer
	restartNotBefore time.Time
	closed           bool

	pid           atomic.Int64            // of current, 0 for none
	currentAtomic atomic.Pointer[process] // current, for Next
	keyTracker    keyTracker
	cpuMeter      cpuMeter
	pauseClock    pauseClock
	stuck         stuckState
	gpuTests      sync.WaitGroup // of its GPU
	ctx           context.Context
	cancel        context.CancelFunc
}

// ErrClosed is returned by calls after Close.
var ErrClosed = errors.New("child: the device is closed")

// Open starts a device's first process and waits until it is ready. It replaces a process that is too slow, until ctx
// ends. A process that fails by itself is an error.
func Open(ctx context.Context, o Options) (*Device, error) {
	o.Log = o.Log.With("target", "plonky3")
	if o.kill == nil {
		o.kill = killGroup
	}
	return openWith(ctx, o, newWatchdogs(o), (*Device).startWithRetries)
}

func openWith(ctx context.Context, o Options, watchdogs *watchdogs, start func(*Device, context.Context) (*process, error)) (*Device, error) {
	d := &Device{o: o, watchdogs: watchdogs, lockToken: make(chan struct{}, 1)}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	p, err := start(d, ctx)
	if err != nil {
		d.cancel()
		d.gpuTests.Wait()
		return nil, err
	}
	d.setCurrent(p)
	d.info = worker.Info{
		Name: o.Name, Kind: o.Kind, Threads: int(p.ready.Threads), MemoryBytes: cmp.Or(o.GPUBytes, o.MemoryBytes),
		CanPause: o.SharedGPU == nil && o.GPUBytes == 0, // A stopped process would keep its GPU's memory and turn.
	}
	if d.info.Kind == "" {
		d.info.Kind = p.ready.Kernels
	}
	if o.SharedGPU != nil {
		o.SharedGPU.addSlot(d)
	}
	d.lockToken <- struct{}{}
	return d, nil
}

// Info says what the device is.
func (d *Device) Info() worker.Info { return d.info }

// PID identifies its process. It is 0 while the device has none.
func (d *Device) PID() int { return int(d.pid.Load()) }

// ResidentBytes is what its process has in memory now.
func (d *Device) ResidentBytes() int64 {
	if pid := d.pid.Load(); pid != 0 {
		return residentBytes(int(pid))
	}
	return 0
}

// Run proves a task. begin is told of its stages. A task that gives no proof is a
// *device.Error; if ctx ends first, the task is cancelled and the error is ctx's.
func (d *Device) Run(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	if t.Preempts {
		return d.runAsPreemptor(ctx, t, onStage)
	}
	return d.run(ctx, t, onStage)
}

func (d *Device) run(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	if err := d.lock(ctx); err != nil {
		return nil, err
	}
	defer d.unlock()
	if t.Alone {
		d.closeProcess()
	}
	if t.Exclusive {
		if err := d.reclaimGPUMemory(ctx, t.PeakBytes); err != nil {
			return nil, err
		}
	}
	for {
		before := d.pauseClock.total()
		r, err := d.runOnce(ctx, t, onStage)
		if r != nil {
			r.Paused = d.pauseClock.total() - before
			r.Usage.Wall = max(r.Usage.Wall-r.Paused, 0)
		}
		if !errors.Is(err, errStaleTask) {
			return r, err
		} // The stale task has been stopped, so the next attempt finds the process idle.
	}
}

// runOnce has the current process prove a task.
func (d *Device) runOnce(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	p, err := d.ensureProcess(ctx)
	if err != nil {
		return nil, err
	}
	limited := ctx
	if t.Role&device.Helps != 0 {
		var cancel context.CancelFunc
		limited, cancel = untilDisplaced(ctx, t.Displaced)
		defer cancel()
	}
	clock := newTaskClock(&d.pauseClock, t)
	limited, stopClock := clock.watch(limited)
	defer stopClock()
	needed := func() <-chan struct{} {
		if ctx.Err() == nil { // The task has reached a time limit, or waits behind a stale task.
			return nil
		}
		return t.Needed
	}
	var m device.Message
	cancelled, err := d.runExchange(limited, p, needed, func() (err error) {
		m, err = d.runTask(ctx, p, t, onStage, clock)
		if err != nil {
			return err
		}
		keyMissing := p.recordIfKeyMissing(t, m)
		if keyMissing {
			m, err = d.runTask(ctx, p, t, onStage, clock)
		}
		return err
	})
	p.clearAwaited(t)
	p.updateWitnessAfterTask(m)
	usage := p.unreportedUsage()
	if err == nil {
		r, err := d.resultFromReply(p, t, m)
		f, failed := errors.AsType[*device.Error](err)
		// A cancellation can cause other failures, such as a lost link, but never a wrong result.
		if !cancelled || !failed || f.Code == fault.CodeWrongResult {
			return r, err
		}
		usage = device.Usage{CPU: f.Usage.CPU, PeakBytes: f.Usage.PeakBytes}
	}
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case d.ctx.Err() != nil:
		return nil, ErrClosed
	case errors.Is(err, errStaleTask):
		return nil, err
	case d.current != p && !p.hasExited():
		return nil, errStuck()
	}
	var f *device.Error
	if limited.Err() != nil {
		f = &device.Error{Outcome: device.TimeLimit, Code: fault.CodeAttempts, Usage: usage, Reason: context.Cause(limited).Error()}
	} else {
		f = d.handleCrash(p, err)
	}
	d.checkGPUFailure(p, t.Spec.Family, p.effectiveRole(t), f.Usage, f)
	return nil, f
}

// handleCrash says how a process failed with which the conversation ended in err.
func (d *Device) handleCrash(p *process, err error) *device.Error {
	f := p.exitInfo().taskError()
	if errors.Is(err, device.ErrFrame) && !errors.Is(err, io.ErrUnexpectedEOF) { // it did not end by itself
		f = &device.Error{Outcome: device.Crashed, Code: fault.CodeAttempts, Reason: err.Error()}
	}
	f.Usage = p.unreportedUsage()
	d.recordFailure()
	d.o.Log.Error("device process failed", "device", d.o.Name, "outcome", f.Outcome.String(), "reason", f.Reason)
	return f
}

// Next implements worker.Device.
func (d *Device) Next(t *worker.Task) {
	if p := d.currentAtomic.Load(); p != nil {
		p.queueNext(t)
	}
}

// runTask hands a task to a process, with its key if need be, and waits for the answer.
func (d *Device) runTask(ctx context.Context, p *process, t *worker.Task, onStage func(stage string), clock *taskClock) (device.Message, error) {
	p.onProgress = t.Progress
	if t.Progress != nil {
		t.Progress(device.Progress{}) // From now on, the process must show that it runs.
	}
	defer func() { p.onProgress = nil }()
	id, refusal, err := p.submitWithKeyProgress(t, clock)
	if err != nil || refusal != nil {
		return refusal, err
	}
	d.awaitedTaskID = id
	if onStage != nil {
		onStage("")
	}
	relay := p.newRelay(id)
	defer relay.close()
	// The links stay untouched until the process has begun the task, so that the task can be sent again.
	startRelay := sync.OnceFunc(func() { relay.start(ctx, t) })
	var journal *internalv1.Journal
	var work device.GPUWork
	for {
		m, err := p.readReply(id)
		if err != nil {
			return nil, err
		}
		switch m := m.(type) {
		case *device.Stage:
			clock.recordProgress()
			startRelay()
			if onStage != nil && m.Name != "" {
				onStage(m.Name)
			}
			continue
		case *device.Advance:
			clock.recordProgress()
			if t.Advance != nil {
				t.Advance(m.Done, m.Begun)
			}
			continue
		case *device.Steps:
			steps := new(internalv1.PartSteps)
			if t.Steps != nil && proto.Unmarshal(m.Message, steps) == nil {
				t.Steps(steps)
			}
			continue
		case *device.Piece:
			clock.recordProgress() // A helper shows its progress by the results that it sends.
			relay.enqueueOutbound(m)
			continue
		case *device.Claim:
			p.handleClaim(t, id)
			continue
		case *device.GPUWork:
			work = *m
			continue
		case *device.Journal:
			journal = new(internalv1.Journal)
			if err := proto.Unmarshal(m.Message, journal); err == nil {
				continue
			}
		case *device.Proved:
			m.Usage.Journal, m.Usage.GPU = journal, work
		case *device.Failed:
			m.Usage.Journal, m.Usage.GPU = journal, work
		}
		return m, nil
	}
}

// resultFromReply turns a process's answer into the caller's.
func (d *Device) resultFromReply(p *process, t *worker.Task, m device.Message) (*worker.Result, error) {
	switch m := m.(type) {
	case *device.Proved:
		if m.ID == d.awaitedTaskID {
			d.failureCount = 0
			p.reportedCPU += m.Usage.CPU
			d.checkGPUFailure(p, t.Spec.Family, t.Role, m.Usage, nil)
			return &worker.Result{ProofFile: m.File, Usage: m.Usage}, nil
		}
	case *device.Failed:
		if m.ID == d.awaitedTaskID || m.ID == 0 {
			d.failureCount = 0
			p.reportedCPU += m.Usage.CPU
			f := m.Err()
			d.checkGPUFailure(p, t.Spec.Family, t.Role, m.Usage, f)
			return nil, f
		}
	}
	return nil, d.handleUnexpectedReply(p, m)
}

// handleUnexpectedReply ends a process that answers what it was not asked.
func (d *Device) handleUnexpectedReply(p *process, m device.Message) *device.Error {
	p.killAndReap()
	d.clearCurrent(p)
	return d.handleCrash(p, fmt.Errorf("%w: unexpected message %T", device.ErrFrame, m))
}

// Close ends the device's process, and with it the task that runs if there is one.
func (d *Device) Close() error {
	d.cancel()
	<-d.lockToken
	defer d.unlock()
	d.closed = true
	if d.pendingStart != nil {
		_, _ = d.finishStart(<-d.pendingStart) // to end it
	}
	d.closeProcess()
	d.gpuTests.Wait()
	return nil
}

var (
	_ worker.Device        = (*Device)(nil)
	_ worker.StuckReporter = (*Device)(nil)
	_ worker.CPUFallback   = (*Device)(nil)
)
