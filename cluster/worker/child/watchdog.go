package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// watchdog is a time limit for work that reports no progress, such as the start of a process, so that only its CPU time
// shows whether it advances. The limit doubles each time that it expires, up to doublingsMax times, so that the work
// eventually succeeds on a machine that is always slow.
type watchdog struct {
	name         string // describes the work, for the error message
	initialLimit time.Duration
	expiryCount  atomic.Int32
}

// watchdogs are the limits that the processes of a device share.
type watchdogs struct {
	start, gpuStart, calibration, gpuTest watchdog
}

func newWatchdogs(o Options) *watchdogs {
	return &watchdogs{
		start:       watchdog{name: "the start of a device", initialLimit: cmp.Or(o.startTimeout, startTimeout)},
		gpuStart:    watchdog{name: "the start of a GPU", initialLimit: gpuStartTimeout},
		calibration: watchdog{name: "calibration", initialLimit: cmp.Or(o.calibrateTimeout, calibrateTimeout)},
		gpuTest:     watchdog{name: "the test of a GPU", initialLimit: gpuTestTimeout},
	}
}

// errWatchdogExpired is wrapped by the error with which a watchdog cancels its context.
var errWatchdogExpired = errors.New("has expired")

// watch returns a context that ends, with a cause that wraps errWatchdogExpired, once a process has been idle for the
// whole limit without a break, or has computed for the whole limit in total. A process is idle while it uses less than
// idleFraction of a core. A process that advances slowly on a busy machine thus gets more time. For example, with a
// limit of 10 s, the context ends:
//
//	after 10 s if the process uses no CPU (it hangs),
//	after 10 s if it uses one or more full cores (it may be in an endless loop),
//	after 40 s if it gets a quarter of a core.
//
// Outside Linux, cpuTime is constant, so every process seems idle.
func (w *watchdog) watch(ctx context.Context, cpuTime func() time.Duration, idleFraction float64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	limit := w.initialLimit << min(w.expiryCount.Load(), doublingsMax)
	period, before := limit/pollsPerLimit, cpuTime()
	go func() {
		// The loop counts its own periods, so a suspension of the whole machine counts as one period.
		for idle, busy := time.Duration(0), time.Duration(0); max(idle, busy) < limit; {
			select {
			case <-time.After(period):
			case <-ctx.Done():
				return
			}
			used := max(cpuTime()-before, 0)
			before += used
			busy += min(used, period)
			idle += period
			if float64(used) >= idleFraction*float64(period) {
				idle = 0
			}
		}
		w.expiryCount.Add(1)
		cancel(fmt.Errorf("the limit of %s for %s %w", limit, w.name, errWatchdogExpired))
	}()
	return ctx, func() { cancel(nil) }
}

// withWatchdog returns a context that ends when the process exceeds the limit of a watchdog.
func (p *process) withWatchdog(ctx context.Context, w *watchdog) (context.Context, context.CancelFunc) {
	idleFraction := cpuIdleFraction
	if p.usesGPU() {
		idleFraction = gpuIdleFraction
	}
	return w.watch(ctx, func() time.Duration { return cpuTimeOf(p.cmd.Process.Pid) }, idleFraction)
}

// WatchGPUProcess applies a watchdog to a process that uses a GPU but does not belong to a Device. The returned context
// ends once that process has been idle, or has computed, for the whole limit.
func WatchGPUProcess(ctx context.Context, pid int, limit time.Duration) (context.Context, context.CancelFunc) {
	w := &watchdog{name: "a GPU's process", initialLimit: limit}
	return w.watch(ctx, func() time.Duration { return cpuTimeOf(pid) }, gpuIdleFraction)
}

// watchdogError returns the error of the watchdog that has ended ctx, or nil if no watchdog has.
func watchdogError(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, errWatchdogExpired) {
		return cause
	}
	return nil
}
