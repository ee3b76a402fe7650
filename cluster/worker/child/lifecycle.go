package child

import (
	"context"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
)

// This file has the device lock, and the code that starts and replaces a Device's current process. A Device proves in a
// child process. The methods other than lock require that the caller holds the device lock.

// lock acquires the device lock. The lock is a channel and not a mutex, so that the wait can end with ctx or with
// Close.
func (d *Device) lock(ctx context.Context) error {
	select {
	case <-d.lockToken:
	case <-ctx.Done():
		return ctx.Err()
	case <-d.ctx.Done():
		return ErrClosed
	}
	if d.closed {
		d.unlock()
		return ErrClosed
	}
	return nil
}

func (d *Device) unlock() { d.lockToken <- struct{}{} }

// ensureProcess returns the current process if it is still suitable. Otherwise it waits for the restart backoff, and
// starts a new process.
func (d *Device) ensureProcess(ctx context.Context) (*process, error) {
	if p := d.current; p != nil {
		select {
		case <-p.done: // The process has exited between two tasks.
			p.reap()
			d.clearCurrent(p)
			d.recordFailure()
		default:
			if p.onGPU == d.shouldUseGPU() && !p.isNearCPULimit() {
				return p, nil
			}
			// The GPU has left or re-entered service, or the system may soon kill the process for its CPU time.
			d.closeProcess()
		}
	}
	if stuck, _ := d.Stuck(); stuck { // A killed process has not exited. A new one would hang in the same GPU driver.
		return nil, errStuck()
	}
	backoff := time.NewTimer(d.restartNotBefore.Sub(d.o.Now()))
	defer backoff.Stop()
	select {
	case <-backoff.C:
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-d.ctx.Done():
		return nil, ErrClosed
	}
	// The start continues if ctx ends, and a later task takes its result. A GPU process can take so long to start that
	// the leader meanwhile has the job proved elsewhere (a hedge) and cancels this task. A start that was cancelled
	// with each such task would never finish.
	if d.pendingStart == nil {
		done := make(chan startResult, 1)
		d.pendingStart = done
		go func() {
			p, err := d.startProcess(d.ctx)
			done <- startResult{p, err}
		}()
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case s := <-d.pendingStart:
		return d.finishStart(s)
	}
}

// startResult is the result of a call of startProcess in the background.
type startResult struct {
	p   *process
	err error
}

// finishStart takes the result that was received from pendingStart. The new process becomes the current process.
func (d *Device) finishStart(s startResult) (*process, error) {
	d.pendingStart = nil
	if s.err != nil {
		d.recordFailure()
		return nil, &device.Error{Outcome: device.Unavailable, Code: fault.CodeAttempts, Reason: s.err.Error()}
	}
	d.setCurrent(s.p)
	return s.p, nil
}

func (d *Device) setCurrent(p *process) {
	d.current = p
	d.currentAtomic.Store(p)
	d.pid.Store(int64(p.cmd.Process.Pid))
}

// clearCurrent forgets p, which has exited or is being ended, if p is the current process.
func (d *Device) clearCurrent(p *process) {
	if d.current == p {
		d.current = nil
		d.currentAtomic.Store(nil)
		d.pid.Store(0)
	}
}

// recordFailure counts a crash or a failed start, and delays the start of the next process.
func (d *Device) recordFailure() {
	d.restartNotBefore = d.o.Now().Add(restartBackoff(d.failureCount))
	d.failureCount++
}

// restartBackoff returns the delay after a failure, given the number of consecutive failures before it.
func restartBackoff(failures int) time.Duration {
	return min(restartBackoffMin<<min(failures, 16), restartBackoffMax) // The 16 only prevents an overflow.
}

// closeProcess shuts down the current process, if there is one. This does not count as a failure.
func (d *Device) closeProcess() {
	if p := d.current; p != nil {
		p.shutDown()
		d.clearCurrent(p)
	}
}
