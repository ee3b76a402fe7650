package child

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/worker/device"
)

// A device proves in a child process. Cancelling work normally keeps that process, because a new process would have to
// start and load its keys again. The worker sends Cancel, discards replies until Cancelled arrives, and terminates the
// process only if that takes too long:
//
//	Cancel is sent         another task needs the device,          the process
//	|                      or idleStopTimeout has passed           is terminated
//	|----------------------|------------ restartCost --------------|

// errCancelled is returned for a request to a process that is being cancelled.
var errCancelled = errors.New("child: the process is being cancelled")

// neededImmediately is the needed argument of runExchange for a caller that itself waits for the device.
func neededImmediately() <-chan struct{} { return nil }

// runExchange calls exchange, which sends requests to p and reads the replies, and returns its error. The caller must
// hold the device lock.
//
// If ctx ends meanwhile, or if exchange returns errStaleTask (the process is busy with a withdrawn task), runExchange
// cancels the requests of the process, waits until they have stopped, and reports cancelled. When the cancellation
// begins, it calls needed for a channel that is closed once another task waits for the device; a nil channel counts as
// closed.
//
// The process is ended if it does not stop in time, if exchange fails with an error other than errStaleTask or
// errCancelled, or if the device is closed.
func (d *Device) runExchange(ctx context.Context, p *process, needed func() <-chan struct{}, exchange func() error) (cancelled bool, err error) {
	stopClose := context.AfterFunc(d.ctx, p.terminate)
	// stopWait lasts while we wait for the process to stop. Ending it disarms killAfterStopTimeout.
	stopWait, endStopWait := context.WithCancel(context.Background())
	defer endStopWait()
	killed := make(chan bool, 1)
	cancel := sync.OnceFunc(func() {
		// The timeout starts first, because sendCancel blocks if the process no longer reads its input.
		go func() { killed <- p.killAfterStopTimeout(stopWait, needed()) }()
		p.sendCancel()
	})
	stopCancel := context.AfterFunc(ctx, cancel)
	err = exchange()
	stale := errors.Is(err, errStaleTask)
	usable := err == nil || stale || errors.Is(err, errCancelled)
	cancelled = !stopCancel() || stale // stopCancel returns false if the end of ctx has already triggered cancel.
	if cancelled && usable {
		cancel() // If the end of ctx has already triggered it, this only waits until Cancel is sent.
		stopErr := p.awaitCancelled()
		endStopWait()
		wasKilled := <-killed
		usable = !wasKilled && stopErr == nil
	}
	closed := !stopClose() // The device was closed meanwhile, which has terminated the process.
	if closed || !usable {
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
	p.queuedTask = nil // The queued task was cancelled too. It is sent again when Run is called for it.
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
// that p has needed. Both the time for the keys and the total are clamped.
func (p *process) restartCost() time.Duration {
	keys := min(time.Duration(p.keyLoadNanos.Load()), stopTimeoutForKeys)
	return min(max(p.startDuration+keys, stopTimeoutMin), stopTimeoutMax)
}

// cancelAndFreeBuffers makes the device's process stop all work and free its buffers. The caller must hold the device
// lock.
func (d *Device) cancelAndFreeBuffers() {
	if p := d.current; p != nil {
		// Returning errStaleTask makes runExchange send Cancel, on which the process also frees its buffers.
		_, _ = d.runExchange(d.ctx, p, neededImmediately, func() error { return errStaleTask })
	}
}
