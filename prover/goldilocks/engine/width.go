package engine

import (
	"rpp-node/prover/goldilocks/device"
	"rpp-node/prover/goldilocks/stark"
	"rpp-node/prover/internal/hidden"
)

// ProverOptions returns the options of the prove function. No GPU runs Goldilocks.
func ProverOptions(o Options) stark.Options {
	return stark.Options{Device: ownCPU(o), Plan: o.Plan, Frugal: o.Frugal, Begin: o.Begin, Stop: o.Stop}
}

// ownCPU returns this instance's counterpart of the options' CPU.
func ownCPU(o Options) *device.CPU {
	if o.Device != nil {
		if recorder, ok := hidden.Of(o.Device).(device.Recorder); ok {
			return device.NewRecorded(o.Device.Workers(), recorder)
		}
	}
	return device.NewCPU(o.Device.Workers())
}
