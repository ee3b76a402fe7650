package devices

import (
	"context"
	"errors"

	"rpp-node/cluster/monitor/metrics"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/scheduler"
)

// observed wraps a device to record metrics, traces and audit records for its tasks.
type observed struct {
	worker.Device
	dh        *Host
	preloader *preloader
}

// Stuck implements worker.StuckReporter. A device without a process of its own is never stuck.
func (o observed) Stuck() (stuck bool, changed <-chan struct{}) {
	if d, ok := o.Device.(worker.StuckReporter); ok {
		return d.Stuck()
	}
	return false, nil
}

// SetAside implements worker.CPUFallback.
func (o observed) SetAside() (reason string, changed <-chan struct{}) {
	return worker.SetAsideReason(o.Device)
}

// Prepare implements worker.Preparer. A device without a process of its own prepares nothing.
func (o observed) Prepare(t *worker.Task, rank uint8) worker.Preparation {
	if d, ok := o.Device.(worker.Preparer); ok {
		return d.Prepare(t, rank)
	}
	return nil
}

// Run runs a task on the device and records the result.
func (o observed) Run(ctx context.Context, t *worker.Task, begin func(string)) (*worker.Result, error) {
	began := o.dh.Self.Now()
	if t.Exclusive {
		o.dh.exclusive.Add(1)
		defer o.dh.exclusive.Add(-1)
	}
	r, err := o.Device.Run(ctx, t, begin)
	o.dh.countEvictions(o.Device)
	if err != nil && t.Role&device.Helps != 0 {
		o.preloader.protectParticipantState()
	}
	took := o.dh.Self.Now().Sub(began)
	family := t.Spec.Family
	var failed *device.Error
	if err == nil {
		o.dh.countGPU(o.Info(), r.Usage.GPU)
	} else if errors.As(err, &failed) {
		o.dh.countGPU(o.Info(), failed.Usage.GPU)
	}
	switch {
	case t.Role&device.Helps != 0 && err == nil:
		o.dh.cpu.Add(int64(r.Usage.CPU))
	case errors.As(err, &failed) && failed.Outcome == device.TimeLimit && t.Role&device.Helps != 0: // the helper timed out waiting for its coordinator
	case errors.As(err, &failed) && (failed.Outcome == device.Orphaned || failed.Usage.Journal.GetSpoiled()): // not this device's fault, as far as is known
	case err == nil:
		o.dh.Telemetry.Tracker.Proved(family, took-r.Paused, len(r.ProofFile))
		o.dh.cpu.Add(int64(r.Usage.CPU))
		if t.Role == 0 && r.Paused == 0 && !scheduler.IsGPU(o.Info().Kind) { // Other proofs also wait for helpers or a GPU.
			o.dh.recent.add(r.Usage.CPU, r.Usage.Wall)
		}
		o.dh.Telemetry.TraceProof(t.Spec.ID(), o.Info().Name, began, began.Add(took), r.Usage.Stages)
		o.dh.Recorder.RecordLater(o.dh.Self.Name, "proof.make", t.Spec.ID().String(), "family", family, "device", o.Info().Name)
	case errors.As(err, &failed) && failed.Outcome == device.InvalidWitness:
		o.dh.Telemetry.Tracker.WitnessRejected(family)
	case errors.As(err, &failed):
		o.dh.Telemetry.Tracker.ProofFailed(family, failed.Outcome.String(), failed.Reason)
		if failed.Outcome == device.Crashed || failed.Outcome == device.OutOfMemory || failed.Outcome == device.TimeLimit {
			o.dh.Telemetry.Metrics.DeviceCrashed(failed.Outcome.String())
		}
	}
	return r, err
}

// countEvictions adds a device's latest evictions to the metrics.
func (dh *Host) countEvictions(d worker.Device) {
	for family, count := range d.Evicted() {
		dh.Self.Log.Debug("keys evicted", "target", "plonky3", "device", d.Info().Name, "family", family, "count", count)
		for range count {
			dh.Telemetry.Metrics.CacheEvicted(metrics.DeviceKeys, family)
		}
	}
}
