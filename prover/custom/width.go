//width:31

package custom

import (
	"rpp-node/prover/device"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// ownCPU and ownAccelerator return the devices on which this instance works.
func ownCPU(cpu *CPU) *device.CPU                 { return cpu }
func ownAccelerator(o *Options) shard.Accelerator { return o.Accelerator }

// ValuesOf is Statement.Values.
func ValuesOf(s *system.System, st *verifier.Statement) StatementValues {
	return (&statement{s, st}).Values()
}
