package child

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/profiling"
)

var _ profiling.Source = (*Device)(nil)

// Profile records a profile of the child process in which the device runs. It neither waits for the device's
// present task nor interrupts it.
func (d *Device) Profile(ctx context.Context, kind string, duration time.Duration) ([]byte, error) {
	p := d.currentAtomic.Load()
	if p == nil {
		return nil, d.errNoProcess()
	}
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-p.done:
			cancel()
		case <-running.Done():
		}
	}()
	profile, err := p.profiles.Profile(running, kind, duration)
	// A *fault.Error is a refusal to profile. Any other error is taken to mean that the process has ended, unless the
	// caller has cancelled.
	_, refused := errors.AsType[*fault.Error](err)
	processGone := err != nil && !refused && ctx.Err() == nil
	if processGone {
		return nil, d.errNoProcess()
	}
	return profile, err
}

func (d *Device) errNoProcess() error {
	e := fault.New(fault.CodeNoDevice, "the process of device %s has ended, for example because a cancelled job did not stop in time", d.o.Name)
	e.Remedy = "try again when the device has started its next job"
	return e
}
