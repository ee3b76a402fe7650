package engine

import (
	"rpp-node/prover/goldilocks/engine/device"
	"rpp-node/prover/goldilocks/engine/ntt"
	"rpp-node/prover/goldilocks/engine/shard"
	"rpp-node/prover/goldilocks/engine/stark"
	"rpp-node/prover/goldilocks/field"
)

// proverOptions returns the options of the prove function.
func proverOptions(o Options) stark.Options {
	return stark.Options{Device: ownCPU(o), Accelerator: ownAccelerator(o), Plan: o.Plan, Frugal: o.Frugal, Begin: o.Begin, Stop: o.Stop}
}

// ownAccelerator returns this instance's counterpart of the options' accelerator, or nil. The type of the options
// cannot name that counterpart, because it belongs to the 31-bit instance.
func ownAccelerator(o Options) shard.Accelerator {
	if o.Accelerator == nil {
		return nil
	}
	return o.Accelerator.(interface{ Goldilocks() shard.Accelerator }).Goldilocks()
}

// ownCPU returns this instance's counterpart of the options' CPU.
func ownCPU(o Options) *device.CPU {
	cpu := o.CPU()
	if recorder := cpu.Recorder(); recorder != nil {
		return device.NewRecorded(cpu.Workers(), recorder)
	}
	return device.NewCPU(cpu.Workers())
}

// The costs of moving a cell and of multiplying two elements, relative to those of the 31-bit fields.
const cellFactor, productFactor = 2, 3

// poseidon2Cost is for each element of the state of a permutation with the default rounds.
func poseidon2Cost(*field.Field) float64 { return 32 }

// rowsScratchBytes is the scratch memory of ntt.ExtendRows.
func rowsScratchBytes(width, log, _, workers int) int {
	return ntt.RowsScratchBytes(width, log, workers)
}
