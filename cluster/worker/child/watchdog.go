package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// watchdog is a time limit for work that reports no steps, so that only its CPU time shows whether it advances.
// The limit doubles whenever it expires, so a machine that is always slow succeeds in the end.
type watchdog struct {
	name         string // of the limited work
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

// errWatchdogExpired is in the chain of the error of an allowance.
var errWatchdogExpired = errors.New("has expired")

// watch returns a context that ends with errWatchdogExpired if a process is idle for the whole limit, or computes for the whole
// limit. Time in which the process waits for a CPU counts toward neither. A process is idle while it uses less than the
// fraction idleFraction of a core. Outside Linux, cpuTime is constant, so every process seems idle.
func (a *watchdog) watch(ctx context.Context, cpuTime func() time.Duration, idleFraction float64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	limit := a.initialLimit << min(a.expiryCount.Load(), doublingsMax)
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
		a.expiryCount.Add(1)
		cancel(fmt.Errorf("the limit of %s for %s %w", limit, a.name, errWatchdogExpired))
	}()
	return ctx, func() { cancel(nil) }
}

// withWatchdog applies an allowance to the process.
func (p *process) withWatchdog(ctx context.Context, a *watchdog) (context.Context, context.CancelFunc) {
	idleFraction := cpuIdleFraction
	if p.usesGPU() {
		idleFraction = gpuIdleFraction
	}
	return a.watch(ctx, func() time.Duration { return cpuTimeOf(p.cmd.Process.Pid) }, idleFraction)
}

// WatchGPUProcess returns a context that ends once another process that uses a GPU has been idle, or has computed, for
// the whole limit.
func WatchGPUProcess(ctx context.Context, pid int, limit time.Duration) (context.Context, context.CancelFunc) {
	a := &watchdog{name: "a GPU's process", initialLimit: limit}
	return a.watch(ctx, func() time.Duration { return cpuTimeOf(pid) }, gpuIdleFraction)
}

// watchdogError returns the error of the allowance that has ended ctx, or nil.
func watchdogError(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, errWatchdogExpired) {
		return cause
	}
	return nil
}
