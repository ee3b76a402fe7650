package child

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// allowance is a time limit for work that reports no steps, so that only its CPU time shows whether it advances.
// The limit doubles whenever it expires, so a machine that is always slow succeeds in the end.
type allowance struct {
	name     string // of the limited work
	first    time.Duration
	expiries atomic.Int32
}

// allowances are the limits that the processes of a device share.
type allowances struct {
	start, gpuStart, calibration, gpuTest allowance
}

func newAllowances(o Options) *allowances {
	return &allowances{
		start:       allowance{name: "the start of a device", first: cmp.Or(o.startTimeout, startTimeout)},
		gpuStart:    allowance{name: "the start of a GPU", first: gpuStartTimeout},
		calibration: allowance{name: "calibration", first: cmp.Or(o.calibrateTimeout, calibrateTimeout)},
		gpuTest:     allowance{name: "the test of a GPU", first: gpuTestTimeout},
	}
}

// errExpired is in the chain of the error of an allowance.
var errExpired = errors.New("has expired")

// watch returns a context that ends with errExpired if a process is idle for the whole limit, or computes for the whole
// limit. Time in which the process waits for a CPU counts toward neither. A process is idle while it uses less than the
// fraction idleShare of a core. Outside Linux, cpuTime is constant, so every process seems idle.
func (a *allowance) watch(ctx context.Context, cpuTime func() time.Duration, idleShare float64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	limit := a.first << min(a.expiries.Load(), doublingsMax)
	period, before := limit/looksPerLimit, cpuTime()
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
			if float64(used) >= idleShare*float64(period) {
				idle = 0
			}
		}
		a.expiries.Add(1)
		cancel(fmt.Errorf("the limit of %s for %s %w", limit, a.name, errExpired))
	}()
	return ctx, func() { cancel(nil) }
}

// within applies an allowance to the process.
func (p *process) within(ctx context.Context, a *allowance) (context.Context, context.CancelFunc) {
	idleShare := cpuIdleShare
	if p.mustHalt() {
		idleShare = gpuIdleShare
	}
	return a.watch(ctx, func() time.Duration { return cpuTimeOf(p.cmd.Process.Pid) }, idleShare)
}

// WatchGPUProcess returns a context that ends once another process that uses a GPU has been idle, or has computed, for
// the whole limit.
func WatchGPUProcess(ctx context.Context, pid int, limit time.Duration) (context.Context, context.CancelFunc) {
	a := &allowance{name: "a GPU's process", first: limit}
	return a.watch(ctx, func() time.Duration { return cpuTimeOf(pid) }, gpuIdleShare)
}

// expiry returns the error of the allowance that has ended ctx, or nil.
func expiry(ctx context.Context) error {
	if cause := context.Cause(ctx); errors.Is(cause, errExpired) {
		return cause
	}
	return nil
}
