package child

import (
	"context"
	"errors"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
)

// Calibrate measures the speed of the device, in trace cells per second, by proving a sample of a circuit family. The
// measurement is repeated if it times out, if the device is unavailable, or if the process was suspended, up to
// calibrationAttempts attempts in all. If the last attempt times out, the error has the outcome device.TimeLimit, and
// the device's GPU, if any, is taken out of service.
func (d *Device) Calibrate(ctx context.Context, family string) (float64, error) {
	if err := d.lock(ctx); err != nil {
		return 0, err
	}
	defer d.unlock()
	for attempt := 1; ; attempt++ {
		last := attempt == calibrationAttempts
		usage, err := d.measure(ctx, family)
		var failed *device.Error
		switch {
		case err == nil && (last || !d.wasSuspended(usage)):
			return float64(usage.Cells) / usage.Wall.Seconds(), nil
		case err == nil: // The process was suspended, so measure again.
		// An error other than a timeout or an unavailable device is not retried.
		case !errors.As(err, &failed), failed.Outcome != device.TimeLimit && failed.Outcome != device.Unavailable:
			return 0, err
		case !last:
			d.o.Log.Warn("calibrating the device again", "device", d.o.Name, "family", family, "error", err)
		default:
			if failed.Outcome == device.TimeLimit {
				d.setGPUAside(failed.Reason, family)
			}
			return 0, err
		}
	}
}

// wasSuspended reports whether the process of a CPU device did not run for most of a measurement. The wall time then
// says nothing about the speed of the device.
func (d *Device) wasSuspended(u device.Usage) bool {
	// A ProofPeakBytesMax of 0 identifies a CPU device.
	return d.o.ProofPeakBytesMax == 0 && u.Wall > suspendedWallMin && u.Wall > suspendedWallFactor*u.CPU
}

// measure has the current process prove a family's sample once. The caller must hold the device lock.
func (d *Device) measure(ctx context.Context, family string) (device.Usage, error) {
	p, err := d.ensureProcess(ctx)
	if err != nil {
		return device.Usage{}, err
	}
	limited, cancel := p.withWatchdog(ctx, &d.watchdogs.calibration)
	defer cancel()
	var m device.Message
	cancelled, err := d.runExchange(limited, p, neededImmediately, func() (err error) {
		m, err = p.calibrate(family)
		return err
	})
	if errors.Is(err, errStaleTask) { // The process was busy with a withdrawn task, which runExchange has stopped.
		return d.measure(ctx, family)
	}
	_, measured := m.(*device.Measured)
	interrupted := cancelled && !measured // A measurement that has finished despite the cancellation is used.
	if err != nil || interrupted {
		if ctx.Err() != nil {
			return device.Usage{}, ctx.Err()
		}
		if timeoutErr := watchdogError(limited); timeoutErr != nil {
			return device.Usage{}, &device.Error{Outcome: device.TimeLimit, Code: fault.CodeAttempts, Reason: timeoutErr.Error()}
		}
		f := d.handleCrash(p, err)
		d.handleGPUFault(p, family, device.Whole, f.Usage, f)
		return device.Usage{}, f
	}
	switch m := m.(type) {
	case *device.Measured:
		p.reportedCPU += m.Usage.CPU
		return m.Usage, nil
	case *device.Failed:
		// handleGPUFault gets no error, because it would end a process that has computed a wrong result. The process
		// must stay: it reports the wrong result with its next task, and that report reaches the leader.
		d.handleGPUFault(p, family, device.Whole, m.Usage, nil)
		return device.Usage{}, m.Err()
	}
	return device.Usage{}, d.handleUnexpectedReply(p, m)
}
