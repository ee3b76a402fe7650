package child

import (
	"context"
	"sync"
	"syscall"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// A Device proves its tasks in a child process. This file pauses that process while a more urgent task runs.

// runAsPreemptor runs a task that pre-empts the device's running task. It stops the device's process with SIGSTOP,
// proves t on a temporary Device with a new process, and then lets the first process continue. It does not take the
// device lock, which the paused task holds.
func (d *Device) runAsPreemptor(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(d.ctx, cancel)()             // Closing the device also cancels t.
	if paused := d.currentAtomic.Load(); paused != nil { // A process that is still starting has nothing to pause.
		endPause := d.pauseClock.begin()
		defer endPause()
		_ = paused.cmd.Process.Signal(syscall.SIGSTOP) // This fails only if the process has ended.
		defer func() { _ = paused.cmd.Process.Signal(syscall.SIGCONT) }()
	}
	// Unlike Open, this does not retry a slow start, because a second attempt would prolong the pause.
	preemptor, err := openWith(ctx, d.o, d.watchdogs, (*Device).startProcess)
	if err != nil {
		return nil, &device.Error{Outcome: device.Unavailable, Code: fault.CodeAttempts, Reason: err.Error()}
	}
	defer preemptor.Close()
	// If ctx ends, terminate the temporary process at once. It is not reused, so waiting for the task to stop between
	// two steps would only delay the paused task.
	defer context.AfterFunc(ctx, preemptor.cancel)()
	return preemptor.run(ctx, t, onStage)
}

// pauseClock adds up the time for which a device has been paused.
type pauseClock struct {
	mu        sync.Mutex
	completed time.Duration // guarded by mu; the sum of the pauses that have ended
	pausedAt  time.Time     // guarded by mu; the start of the current pause, or zero
}

// begin records the start of a pause, and returns the function that records its end. Pauses must not overlap.
func (p *pauseClock) begin() (end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.pausedAt = time.Now()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.completed += time.Since(p.pausedAt)
		p.pausedAt = time.Time{}
	}
}

func (p *pauseClock) isPaused() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.pausedAt.IsZero()
}

// total returns the duration of all pauses, including the current one.
func (p *pauseClock) total() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pausedAt.IsZero() {
		return p.completed
	}
	return p.completed + time.Since(p.pausedAt)
}
