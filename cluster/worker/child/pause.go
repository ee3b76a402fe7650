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

// runAsPreemptor stops the device's process, proves the task in a process of its own, and lets the first process continue.
func (d *Device) runAsPreemptor(ctx context.Context, t *worker.Task, onStage func(stage string)) (*worker.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(d.ctx, cancel)()
	if paused := d.currentAtomic.Load(); paused != nil { // A process that is still starting has nothing to pause.
		endPause := d.pauseClock.begin()
		defer endPause()
		_ = paused.cmd.Process.Signal(syscall.SIGSTOP) // This fails only if the process has ended.
		defer func() { _ = paused.cmd.Process.Signal(syscall.SIGCONT) }()
	}
	preemptor, err := openWith(ctx, d.o, d.watchdogs, (*Device).startProcess) // A second attempt would prolong the pause.
	if err != nil {
		return nil, &device.Error{Outcome: device.Unavailable, Code: fault.CodeAttempts, Reason: err.Error()}
	}
	defer preemptor.Close()
	defer context.AfterFunc(ctx, preemptor.cancel)() // Its process ends anyway, so the paused task need not wait for a step.
	return preemptor.run(ctx, t, onStage)
}

// pauseClock adds up the time for which a device has been paused.
type pauseClock struct {
	mu        sync.Mutex
	completed time.Duration // guarded by mu
	pausedAt  time.Time     // guarded by mu; zero unless it is paused now
}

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

func (p *pauseClock) total() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pausedAt.IsZero() {
		return p.completed
	}
	return p.completed + time.Since(p.pausedAt)
}
