package child

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"rpp-node/cluster/worker/device"
)

// errCancelled refuses a request to a process that is being cancelled.
var errCancelled = errors.New("child: the process is being cancelled")

// neededImmediately is for converse, if the caller waits for the device itself.
func neededImmediately() <-chan struct{} { return nil }

// runExchange talks with a process. If ctx ends meanwhile, or if the process is busy with a stale task, converse cancels the
// requests of the process and waits until they have stopped. It then calls needed for a channel like Task.Needed.
//
// The process is ended if it does not stop in time, if the conversation breaks, or if the device is closed.
func (d *Device) runExchange(ctx context.Context, p *process, needed func() <-chan struct{}, exchange func() error) (cancelled bool, err error) {
	stopClose := context.AfterFunc(d.ctx, p.terminate)
	stopWait, endStopWait := context.WithCancel(context.Background())
	defer endStopWait()
	killed := make(chan bool, 1)
	cancel := sync.OnceFunc(func() {
		go func() { killed <- p.killAfterStopTimeout(stopWait, needed()) }()
		p.sendCancel()
	})
	stopCancel := context.AfterFunc(ctx, cancel)
	err = exchange()
	stale := errors.Is(err, errStaleTask)
	usable := err == nil || stale || errors.Is(err, errCancelled)
	cancelled = !stopCancel() || stale
	if cancelled && usable {
		cancel()
		stopErr := p.awaitCancelled()
		endStopWait()
		wasKilled := <-killed
		usable = !wasKilled && stopErr == nil
	}
	closed := !stopClose()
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
	_ = device.Write(p.stdin, &device.Cancel{}) // A broken pipe shows where it is read.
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
	p.queuedTask = nil // It was cancelled too, and is sent again when it is asked for.
	p.dropOwnedWitness()
	p.writeMu.Lock()
	defer p.writeMu.Unlock()
	p.cancelling = false
	return nil
}

// killAfterStopTimeout kills a cancelled process unless stopping ends first, and reports whether it has done so. The timeout
// begins when the device is needed, and stands still while the process is paused.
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

// restartCost estimates the time that a new process would need to start and to load its keys again.
func (p *process) restartCost() time.Duration {
	keys := min(time.Duration(p.keyLoadNanos.Load()), stopTimeoutForKeys)
	return min(max(p.startDuration+keys, stopTimeoutMin), stopTimeoutMax)
}

// cancelAndFreeBuffers has the device's process stop all work and free its buffers. The caller has the turn.
func (d *Device) cancelAndFreeBuffers() {
	if p := d.current; p != nil {
		// Nobody waits for anything that the process does or holds, as with a stale task.
		_, _ = d.runExchange(d.ctx, p, neededImmediately, func() error { return errStaleTask })
	}
}
