package child

import (
	"context"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
)

// lock waits for the turn to use the device.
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

// ensureProcess is the running process, or a new one after the pause that is due.
func (d *Device) ensureProcess(ctx context.Context) (*process, error) {
	if p := d.current; p != nil {
		select {
		case <-p.done: // it ended while nobody used it
			p.reap()
			d.clearCurrent(p)
			d.recordFailure()
		default:
			if p.onGPU == d.shouldUseGPU() && !p.isNearCPULimit() {
				return p, nil
			}
			d.closeProcess()
		}
	}
	if stuck, _ := d.Stuck(); stuck { // Another process would hang in the same driver.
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
	// A start outlasts the task that has asked for it: a GPU's takes longer than a hedge, and would never end.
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

// startResult is how a start has ended.
type startResult struct {
	p   *process
	err error
}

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

// clearCurrent forgets a process that has ended, or is ending.
func (d *Device) clearCurrent(p *process) {
	if d.current == p {
		d.current = nil
		d.currentAtomic.Store(nil)
		d.pid.Store(0)
	}
}

// recordFailure notes that a process ended by itself.
func (d *Device) recordFailure() {
	d.restartNotBefore = d.o.Now().Add(restartBackoff(d.failureCount))
	d.failureCount++
}

// restartBackoff is how long to wait after that many failures before the last.
func restartBackoff(failures int) time.Duration {
	return min(restartBackoffMin<<min(failures, 16), restartBackoffMax)
}

// closeProcess lets the current process go.
func (d *Device) closeProcess() {
	if p := d.current; p != nil {
		p.shutDown()
		d.clearCurrent(p)
	}
}
