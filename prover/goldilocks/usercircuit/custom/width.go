package custom

import (
	"rpp-node/prover/goldilocks/engine/device"
)

// ownCPU returns the device on which this instance works.
func ownCPU(cpu *CPU) *device.CPU { return device.NewCPU(cpu.Workers()) }
