//width:31

package custom

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

// ownCPU returns the device on which this instance works.
func ownCPU(cpu *CPU) *device.CPU { return cpu }

// ValuesOf is Statement.Values.
func ValuesOf(s *system.System, st *verifier.Statement) StatementValues {
	return (&statement{s, st}).Values()
}
