package pipe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/process/crash"
	"rpp-node/prover/gpu"
	"rpp-node/prover/usercircuit"
)

// GPUDevice is an open GPU, such as a *gpu.Device.
type GPUDevice interface {
	usercircuit.Accelerator
	Prepare(gpu.Scheme) error
	Register(words []uint32) error
	Unregister(words []uint32)
	Usage() gpu.Usage
	Wipe()
	Close() error
	// Lost and Halt may be called while a call uses the GPU.
	Lost() error
	Halt(wiping context.Context)
}

// GPU lets the calls of an engine use a GPU, one call at a time.
type GPU struct {
	name         string // for the client
	kept         keptMapping
	startOpening func()
	settled      chan struct{}             // closed when calls that may use the CPU need no longer wait for the GPU to open
	openEnded    chan struct{}             // closed when the GPU is open, or has failed to open
	turn         chan GPUDevice            // holds the GPU while no call uses it; nil until it is open
	opened       atomic.Pointer[GPUDevice] // the GPU, whichever call has it; nil until it is open
	unusable     atomic.Pointer[error]     // why calls prove on the CPU, or nil
	hasProved    atomic.Bool               // the GPU has made a whole proof
	lost         chan struct{}             // closed when the GPU's driver has failed for good
	loseOnce     sync.Once
	clientAge    time.Duration   // when the engine started
	givenUp      context.Context // ends when the engine must exit, because the GPU hangs or is lost
	giveUp       context.CancelCauseFunc
}

// NewGPU returns a GPU that opens at the first call or at startOpening, because a driver may take longer than a client waits
// for the engine's greeting. If open fails, every call tells the error to the client and proves on the CPU.
func NewGPU(open func() (GPUDevice, error)) *GPU {
	g := &GPU{settled: make(chan struct{}), openEnded: make(chan struct{}), lost: make(chan struct{}), turn: make(chan GPUDevice, 1)}
	g.startOpening = sync.OnceFunc(func() { go g.openDevice(open) })
	g.givenUp, g.giveUp = context.WithCancelCause(context.Background())
	g.turn <- nil
	return g
}

const (
	// gpuOpenTimeout is how long calls wait for the GPU to open. They then use the CPU until it is open.
	// A call that requires the GPU waits for gpuStepTimeout instead.
	gpuOpenTimeout = 10 * time.Second
	// One step of a proof may take gpuStepTimeout, plus a second for each bytesPerSecond of the proof's memory.
	// That leaves time to compile kernels, and for the CPU to take over from a GPU that has failed.
	gpuStepTimeout = 2 * time.Minute
	bytesPerSecond = 16 << 20
	// gpuCloseTimeout is the time in which a running call must end, and the GPU must be wiped and closed. Otherwise the
	// GPU gets as long again to halt. The crate kills an engine that has not exited after five seconds.
	gpuCloseTimeout = 2 * time.Second
)

var (
	errGPUHangs = errors.New("the GPU does not respond; test it with 'rpp-node gpu check', or unset RPP_GPU")
	errSlowOpen = fmt.Errorf("the GPU has not opened within %v", gpuOpenTimeout)
)

func (g *GPU) openDevice(open func() (GPUDevice, error)) {
	defer close(g.openEnded)
	dev, result := <-g.turn, make(chan error, 1)
	go func() {
		defer func() {
			if cause := recover(); cause != nil {
				result <- fmt.Errorf("opening the GPU failed: %s", crash.Redact(cause))
			}
		}()
		opened, err := open()
		if err == nil {
			dev = opened
			g.opened.Store(&opened)
		}
		result <- err
	}()
	var err error
	select {
	case err = <-result:
		defer close(g.settled)
	case <-time.After(gpuOpenTimeout):
		g.unusable.Store(&errSlowOpen)
		close(g.settled)
		err = <-result
	}
	if err != nil {
		g.unusable.Store(&err)
	} else {
		g.unusable.Store(nil)
	}
	g.turn <- dev
}

// Close waits until no call uses the GPU, and closes it. If that takes too long, it halts the GPU, so that the engine
// exits without work in flight. It gives up on a GPU that hangs.
func (g *GPU) Close() error {
	closed := make(chan error, 1)
	go func() {
		defer close(closed)
		if dev := <-g.turn; dev != nil {
			closed <- dev.Close()
		}
	}()
	select {
	case err := <-closed:
		return err
	case <-time.After(gpuCloseTimeout):
	}
	dev, halted := g.opened.Load(), make(chan struct{})
	if dev == nil {
		return errGPUHangs
	}
	wiping, cancel := context.WithTimeout(context.Background(), gpuCloseTimeout/2)
	defer cancel()
	go func() {
		(*dev).Halt(wiping)
		close(halted)
	}()
	select {
	case <-halted:
		return nil
	case <-time.After(gpuCloseTimeout):
		return errGPUHangs
	}
}

// gpuTurn is the time for which one goroutine has the GPU.
type gpuTurn struct {
	gpu           *GPU
	dev           GPUDevice
	secondsInStep atomic.Int64
	done          chan struct{}
}

// beginTurn watches a device that the caller has taken from g.turn.
func (g *GPU) beginTurn(client context.Context, dev GPUDevice, proofBytes int64) *gpuTurn {
	t := &gpuTurn{gpu: g, dev: dev, done: make(chan struct{})}
	go g.watch(client, proofBytes, &t.secondsInStep, t.done)
	return t
}

// end wipes the GPU, because the next call may never come, and passes it on.
func (t *gpuTurn) end() {
	defer func() {
		if cause := recover(); cause != nil { // Only the end of the process frees the GPU's memory now.
			t.gpu.giveUp(fmt.Errorf("wiping the GPU failed: %s", crash.Redact(cause)))
		}
	}()
	t.secondsInStep.Store(0)
	if t.dev.Wipe(); t.gpu.noteLoss(t.dev) {
		_ = t.dev.Close() // It fails like every call of this driver, but may free the GPU's memory.
	}
	close(t.done)
	t.gpu.turn <- t.dev
}

// watch ends the engine if a step exceeds its time, because nothing else interrupts a call into the driver.
// After the client has gone, a quarter of that time applies. Counting ticks omits the time of a suspension.
func (g *GPU) watch(client context.Context, proofBytes int64, secondsInStep *atomic.Int64, done <-chan struct{}) {
	most, secondsAbandoned := int64(gpuStepTimeout/time.Second)+proofBytes/bytesPerSecond, int64(0)
	everySecond(done, func() {
		if client.Err() != nil {
			secondsAbandoned++
		}
		if secondsInStep.Add(1) > most || secondsAbandoned > most/4 {
			g.giveUp(errGPUHangs)
		}
	})
}

// noteLoss sends all waiting and later calls to the CPU if the GPU's driver has failed for good, and reports whether it has.
func (g *GPU) noteLoss(dev GPUDevice) bool {
	err := dev.Lost()
	if err != nil {
		g.loseOnce.Do(func() {
			reason := fmt.Errorf("the GPU is unusable until the engine has restarted: %w", err)
			g.unusable.Store(&reason)
			close(g.lost)
		})
	}
	return err != nil
}
