package child

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/worker/device"
)

// A device proves in a child process. Killing that process would be the simplest way to cancel a task, but a new
// process would have to start and load its proving keys again. The worker therefore sends Cancel, and discards replies
// until the process answers Cancelled.
//
// A process may be slow to answer, or may hang. Waiting delays no other task while none needs the device. Once a task
// does, the worker waits only as long as a restart would take (restartCost), and then terminates the process. With a
// restartCost of 3 s, a process that never answers is terminated at these times after Cancel:
//
//	another task needs the device   terminated after
//	already                         3 s
//	5 s after Cancel                8 s
//	never                           18 s, which is idleStopTimeout (15 s) plus restartCost

// errCancelled is returned for a request to a process that is being cancelled.
var errCancelled = errors.New("child: the process is being cancelled")

// neededImmediately is the needed argument of runExchange for a caller that itself waits for the device.
func neededImmediately() <-chan struct{} { return nil }

// runExchange makes a conversation with p cancellable, such as a task, a calibration or the loading of a key. It calls
// exchange, which sends the requests and reads the replies, and returns its error. The caller must hold the device
// lock.
//
// Two events make runExchange cancel the process's work and return cancelled: the end of ctx, and errStaleTask from
// exchange. That error means that the process is busy with a task that was sent ahead of time and then withdrawn.
// When the cancellation begins, runExchange calls needed for a channel that is closed once another task waits for the
// device. needed returns nil to say that the device is needed already.
//
// The process is kept for the next request, unless it does not stop in time, the device is closed, or exchange fails
// with an error other than errStaleTask or errCancelled.
func (d *Device) runExchange(ctx context.Context, p *process, needed func() <-chan struct{}, exchange func() error) (cancelled bool, err error) {
	disarmClose := context.AfterFunc(d.ctx, p.terminate)
	// stopWait lasts while we wait for the process to stop. Ending it disarms killAfterStopTimeout.
	stopWait, endStopWait := context.WithCancel(context.Background())
	defer endStopWait()
	killed := make(chan bool, 1)
	cancel := sync.OnceFunc(func() {
		// The timeout starts first, because sendCancel blocks if the process no longer reads its input.
		go func() { killed <- p.killAfterStopTimeout(stopWait, needed()) }()
		p.sendCancel()
	})
	disarmCancel := context.AfterFunc(ctx, cancel)
	err = exchange()
	stale := errors.Is(err, errStaleTask)
	keepProcess := err == nil || stale || errors.Is(err, errCancelled)
	cancelled = !disarmCancel() || stale // disarmCancel returns false if the end of ctx has triggered cancel.
	if cancelled && keepProcess {
		cancel() // If the end of ctx has already triggered it, this only waits until Cancel is sent.
		stopErr := p.awaitCancelled()
		endStopWait()
		wasKilled := <-killed
		keepProcess = !wasKilled && stopErr == nil
	}
	closed := !disarmClose() // The device was closed meanwhile, which has terminated the process.
	if closed || !keepProcess {
		p.killAndReap()
		d.clearCurrent(p)
	}
	return cancelled, err
}

// sendCancel asks the process to stop. The process gets no further request until awaitCancelled has returned.
func (p *process) sendCancel() {
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	p.cancelling = true
	_ = device.Write(p.stdin, &device.Cancel{}) // The reader of the replies detects a dead process.
}

// awaitCancelled discards the output of the cancelled requests, until the process has stopped.
func (p *process) awaitCancelled() error {
	for {
		m, err := p.readReply(0)
		if err != nil {
			return err
		}
		if _, ok := m.(*device.Cancelled); ok {
			break
		}
	}
	p.sendMu.Lock()
	defer p.sendMu.Unlock()
	p.queuedTask = nil // A task that was sent ahead of time is cancelled too. Run sends it again.
	p.dropOwnedWitness()
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	p.cancelling = false
	return nil
}

// killAfterStopTimeout terminates a cancelled process unless stopWait ends first, and reports whether it has done so.
// The timeout begins when needed is nil or closed, or at the latest after idleStopTimeout. Time during which the
// process is paused does not count.
func (p *process) killAfterStopTimeout(stopWait context.Context, needed <-chan struct{}) (killed bool) {
	d := p.device
	if needed != nil {
		idleTimeout, cancel := d.pauseClock.withTimeout(stopWait, cmp.Or(d.o.idleStopTimeout, idleStopTimeout))
		defer cancel()
		select {
		case <-needed:
		case <-idleTimeout.Done():
		}
	}
	timeout := cmp.Or(d.o.stopTimeout, p.restartCost())
	deadline, cancel := d.pauseClock.withTimeout(stopWait, timeout)
	defer cancel()
	<-deadline.Done()
	if stopWait.Err() != nil {
		return false
	}
	d.o.Log.Info("a cancelled task has not stopped in time, so its process is replaced", "device", d.o.Name, "timeout", timeout)
	p.terminate()
	return true
}

// restartCost estimates the time that a new process would need to start and to load its keys again, from the times
// that p has needed. The keys count for at most stopTimeoutForKeys (2 s), because the next task may need none of them.
// For example, a start of 1 s and 30 s of loading keys give 3 s.
func (p *process) restartCost() time.Duration {
	keys := min(time.Duration(p.keyLoadNanos.Load()), stopTimeoutForKeys)
	return min(max(p.startDuration+keys, stopTimeoutMin), stopTimeoutMax)
}

// cancelAndFreeBuffers makes the device's process stop all work and free its buffers, so that another device on the
// same GPU can use the memory. The caller must hold the device lock.
func (d *Device) cancelAndFreeBuffers() {
	if p := d.current; p != nil {
		// No task is stale here. errStaleTask only makes runExchange send Cancel, on which the process frees its buffers.
		_, _ = d.runExchange(d.ctx, p, neededImmediately, func() error { return errStaleTask })
	}
}
