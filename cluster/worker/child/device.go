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

// Options configure a Device and the child processes that it starts.
type Options struct {
	// Name identifies the device in logs and in its Info. Kind names its hardware; if Kind is empty, the Info has the
	// name of the kernels that the first process reports.
	Name, Kind string
	// Command starts a process that serves the device protocol on its standard input and
	// output (device.Serve); Env is its environment.
	Command []string
	Env     []string
	Threads int // the process's GOMAXPROCS; 0 leaves it unset
	// MemoryBytes limits the main memory of the process; 0 means no limit. See EnforcesMemory and FitMemory.
	MemoryBytes int64
	// ProofPeakBytesMax is the size of the largest proof that a GPU device can take, expressed as the peak memory that this
	// proof would need on a CPU. It is not an amount of GPU memory. It replaces MemoryBytes as Info.MemoryBytes, and is
	// 0 for a CPU device. If it is set, the process gets more time to start, because it compiles kernels, and
	// MemoryBytes is not enforced, because RLIMIT_DATA also counts the memory that GPU drivers map.
	ProofPeakBytesMax int64
	// GPUMemoryBytes is the amount of the GPU's own memory that a job may use. This package only copies it into the
	// Info of a slot of a SharedGPU.
	GPUMemoryBytes int64
	// ContextFraction is the fraction of the GPU's memory that the driver takes for the processes of the other devices
	// (slots) on the same GPU.
	ContextFraction float64
	// SharedGPU, if set, makes the device one of the slots that share this GPU. While the GPU is out of service after a
	// failure, new processes run CPUCommand instead of Command.
	SharedGPU  *SharedGPU
	CPUCommand []string
	// UsesGPU says that Command uses a GPU although SharedGPU is nil.
	UsesGPU bool
	// Nice is added to the worker's nice value for the process, so that the worker's own threads have priority.
	Nice int
	Log  *slog.Logger
	Now  func() time.Time

	// Only tests set the remaining fields; zero selects the default. A test replaces kill to simulate a process that
	// cannot be killed.
	kill        func(*os.Process)
	haltTimeout time.Duration
	killTimeout time.Duration

	startTimeout, calibrateTimeout time.Duration
	stopTimeout, idleStopTimeout   time.Duration
}

// DefaultNice is the usual value of Options.Nice.
const DefaultNice = 5

// Device implements worker.Device by proving tasks in a child process, which it replaces when necessary. Its methods
// may be called from any goroutine. Tasks run one after another, except that a pre-empting task runs in a second
// process while the first is paused (pause.go).
//
// Between calls, an open device is in one of these states (lifecycle.go has the transitions):
//
//	running:    current is set, and the next task uses it unless it has exited or must be replaced.
//	starting:   pendingStart is set, and the next task waits for that process.
//	no process: both are nil, and the next task starts a process, but not before restartNotBefore.
type Device struct {
	o         Options
	watchdogs *watchdogs
	info      worker.Info
	lockToken chan struct{} // the device lock: it holds one token while the device is unlocked; see lock

	// The device lock guards this group of fields. It is held for the whole of a task.
	current          *process         // nil if the device has no process
	pendingStart     chan startResult // non-nil from the start of a process until finishStart takes the result
	awaitedTaskID    uint64           // the ID of the task whose reply Run waits for
	failureCount     int              // crashes and failed starts since the last reply to a task
	restartNotBefore time.Time        // the end of the backoff after the last such failure
	closed           bool

	// The remaining fields may be used without the device lock.
	pid           atomic.Int64            // the process ID of current, or 0
	currentAtomic atomic.Pointer[process] // a copy of current
	keyTracker    keyTracker
	cpuMeter      cpuMeter
	pauseClock    pauseClock
	stuck         stuckState
	gpuTests      sync.WaitGroup  // the goroutines that run retestGPU
	ctx           context.Context // ends when Close is called
	cancel        context.CancelFunc
}

// ErrClosed is returned by calls after Close.
var ErrClosed = errors.New("child: the device is closed")

// Open starts a device's first process and waits until it is ready. A process that starts too slowly is replaced, until
// ctx ends. Any other failure to start is returned as an error. A slot whose GPU process does not start first falls
// back to a CPU process.
func Open(ctx context.Context, o Options) (*Device, error) {
	o.Log = o.Log.With("target", "plonky3")
	if o.kill == nil {
		o.kill = killGroup
	}
	return openWith(ctx, o, newWatchdogs(o), (*Device).startWithRetries)
}

// openWith creates a Device whose first process comes from start.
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
		Name: o.Name, Kind: o.Kind, Threads: int(p.ready.Threads), MemoryBytes: cmp.Or(o.ProofPeakBytesMax, o.MemoryBytes),
		// A GPU cannot pause: a stopped process would keep its GPU memory, and the lock by which the slots take turns.
		CanPause: o.SharedGPU == nil && o.ProofPeakBytesMax == 0,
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

// Info implements worker.Device.
func (d *Device) Info() worker.Info { return d.info }

// PID returns the ID of the device's process, or 0 while the device has no process.
func (d *Device) PID() int { return int(d.pid.Load()) }

// ResidentBytes returns the resident memory of the device's process, or 0 if there is no process or its size is
// unknown.
func (d *Device) ResidentBytes() int64 {
	if pid := d.pid.Load(); pid != 0 {
		return residentBytes(int(pid))
	}
	return 0
}

// Run proves a task. It calls onStage, if set, with "" once the task has been sent, and then with the name of each
// stage that the process reports. If the task fails, the error is a *device.Error. If ctx ends first, Run cancels the
// task and normally returns ctx's error, but a proof that finishes regardless is still returned.
func (d *Device) Run(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	if t.Preempts {
		return d.runAsPreemptor(ctx, t, onStage)
	}
	return d.run(ctx, t, onStage)
}

// run proves a task in the device's own process, under the device lock.
func (d *Device) run(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	if err := d.lock(ctx); err != nil {
		return nil, err
	}
	defer d.unlock()
	if t.Alone {
		d.closeProcess() // The task needs a fresh process, in which nothing of earlier tasks is left.
	}
	if t.Exclusive { // The task needs the memory of the other slots of its GPU.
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
		}
		// The process was busy with a withdrawn task. That task has been stopped, so the next attempt finds it idle.
	}
}

// runOnce sends a task to the current process, which it starts if necessary, and classifies the outcome. It returns
// errStaleTask if the task must be sent again. The caller must hold the device lock.
func (d *Device) runOnce(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	p, err := d.ensureProcess(ctx)
	if err != nil {
		return nil, err
	}
	// The end of limited cancels the task in the process. A helper in a split proof may outlive ctx until t.Displaced
	// is closed, because a new coordinator can still use its results.
	limited := ctx
	if t.Role&device.Helps != 0 {
		var cancel context.CancelFunc
		limited, cancel = untilDisplaced(ctx, t.Displaced)
		defer cancel()
	}
	clock := newTaskClock(&d.pauseClock, t)
	limited, stopClock := clock.watch(limited)
	defer stopClock()
	// After a cancellation, runExchange waits for the task to stop. It cuts that wait short once the channel from
	// needed is closed, which means that another task waits for the device. A nil channel counts as closed.
	needed := func() <-chan struct{} {
		if ctx.Err() == nil { // The cause is a time limit or a stale task, so the device is needed immediately.
			return nil
		}
		return t.Needed
	}
	var reply device.Message
	cancelled, err := d.runExchange(limited, p, needed, func() (err error) {
		reply, err = d.runTask(ctx, p, t, onStage, clock)
		if err != nil {
			return err
		}
		keyMissing := p.recordIfKeyMissing(t, reply)
		if keyMissing { // The second call loads the key again.
			reply, err = d.runTask(ctx, p, t, onStage, clock)
		}
		return err
	})
	p.clearAwaited(t)
	p.updateWitnessAfterTask(reply)
	p.reportKeptState(t, reply)
	usage := p.unreportedUsage()
	if err == nil {
		result, err := d.resultFromReply(p, t, reply)
		failure, failed := errors.AsType[*device.Error](err)
		// After a cancellation, a failure such as a lost link may be only its consequence, and is therefore ignored. A
		// wrong result cannot be such a consequence.
		if !cancelled || !failed || failure.Code == fault.CodeWrongResult {
			return result, err
		}
		usage = device.Usage{CPU: failure.Usage.CPU, PeakBytes: failure.Usage.PeakBytes}
	}
	return nil, d.explainMissingReply(ctx, limited, p, t, usage, err)
}

// explainMissingReply returns the error of a task that has no usable reply. ctx is the caller's context, limited is the
// context that also has the task's time limits, and err is the error of the exchange, if any. The caller must hold the
// device lock.
func (d *Device) explainMissingReply(ctx, limited context.Context, p *process, t *worker.Task, usage device.Usage, err error) error {
	// Rule out the other causes before blaming a time limit or a crash.
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case d.ctx.Err() != nil:
		return ErrClosed
	case errors.Is(err, errStaleTask):
		return err
	case d.current != p && !p.hasExited(): // The process was killed, but has not exited.
		return errStuck()
	}
	var failure *device.Error
	// ctx is still live, so it was the task's clock that ended limited, if anything did.
	if limited.Err() != nil {
		failure = &device.Error{Outcome: device.TimeLimit, Code: fault.CodeAttempts, Usage: usage, Reason: context.Cause(limited).Error()}
	} else {
		failure = d.handleCrash(p, err)
	}
	d.handleGPUFault(p, t.Spec.Family, p.effectiveRole(t), failure.Usage, failure)
	return failure
}

// handleCrash returns the task's error for a process that has been reaped after an exchange failed with err. It also
// logs the crash and starts the backoff before the next process. The caller must hold the device lock.
func (d *Device) handleCrash(p *process, err error) *device.Error {
	f := p.exitInfo().taskError()
	if errors.Is(err, device.ErrFrame) && !errors.Is(err, io.ErrUnexpectedEOF) {
		// The worker has ended the process for breaking the protocol, so the exit status does not show the cause.
		f = &device.Error{Outcome: device.Crashed, Code: fault.CodeAttempts, Reason: err.Error()}
	}
	f.Usage = p.unreportedUsage()
	d.recordFailure()
	d.o.Log.Error("device process failed", "device", d.o.Name, "outcome", f.Outcome.String(), "reason", f.Reason)
	return f
}

// Next implements worker.Device. It tells the current process, if any, which task is to follow (see pipeline.go).
func (d *Device) Next(t *worker.Task) {
	if p := d.currentAtomic.Load(); p != nil {
		p.queueNext(t)
	}
}

// runTask sends a task to a process, preceded by its key if necessary, and handles the task's intermediate messages. It
// returns the first other message, normally Proved or Failed, or the message with which the task was refused.
func (d *Device) runTask(ctx context.Context, p *process, t *worker.Task, onStage func(stage string), clock *taskClock) (device.Message, error) {
	p.onProgress = t.Progress
	if t.Progress != nil {
		t.Progress(device.Progress{}) // From this call on, the worker expects regular signs of life.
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
	// The relay carries the messages of a split proof (Pieces) between the process and the other participants.
	relay := p.newRelay(id)
	defer relay.close()
	// The links to the other participants of a split proof are not read until the process has begun the task, so that
	// the task can be sent again if its key is missing.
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
		case *device.Claim: // The process wants to take the witness's memory file over (see owned_witness.go).
			p.handleClaim(t, id)
			continue
		case *device.GPUWork: // This message and Journal precede the final reply, and are added to its Usage.
			work = *m
			continue
		case *device.Journal:
			journal = new(internalv1.Journal)
			if err := proto.Unmarshal(m.Message, journal); err == nil {
				continue
			}
			// A malformed journal is returned as the reply, which resultFromReply treats as a crash.
		case *device.Proved:
			m.Usage.Journal, m.Usage.GPU = journal, work
		case *device.Failed:
			m.Usage.Journal, m.Usage.GPU = journal, work
		}
		return m, nil
	}
}

// resultFromReply converts the process's final reply to a task into the results of Run.
func (d *Device) resultFromReply(p *process, t *worker.Task, m device.Message) (*worker.Result, error) {
	switch m := m.(type) {
	case *device.Proved:
		if m.ID == d.awaitedTaskID {
			d.failureCount = 0
			p.reportedCPU += m.Usage.CPU
			d.handleGPUFault(p, t.Spec.Family, t.Role, m.Usage, nil)
			return &worker.Result{ProofFile: m.File, Usage: m.Usage}, nil
		}
	case *device.Failed:
		if m.ID == d.awaitedTaskID || m.ID == 0 { // The ID is 0 if the task failed before it was sent.
			d.failureCount = 0
			p.reportedCPU += m.Usage.CPU
			f := m.Err()
			d.handleGPUFault(p, t.Spec.Family, t.Role, m.Usage, f)
			return nil, f
		}
	}
	return nil, d.handleUnexpectedReply(p, m)
}

// handleUnexpectedReply ends a process whose reply does not match the request, and treats that as a crash.
func (d *Device) handleUnexpectedReply(p *process, m device.Message) *device.Error {
	p.killAndReap()
	d.clearCurrent(p)
	return d.handleCrash(p, fmt.Errorf("%w: unexpected message %T", device.ErrFrame, m))
}

// Close ends the device's process, which aborts any running task.
func (d *Device) Close() error {
	d.cancel()
	<-d.lockToken // Take the device lock, which the cancellation makes a running task release.
	defer d.unlock()
	d.closed = true
	if d.pendingStart != nil {
		_, _ = d.finishStart(<-d.pendingStart) // This makes the new process current, so that it is closed below.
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
