//width:31

package registered

import (
	"rpp-node/prover/engine/capability"
	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

func jobStatement(st *verifier.Statement) *verifier.Statement { return st }

// gpuBytes is what a job takes of a GPU, or 0 if no GPU supports its circuit.
func gpuBytes(s *system.System, logHeights []int) int64 {
	if capability.GPU.Check(capability.Needs(s)) != nil {
		return 0
	}
	return gpusize.Planned(s, logHeights)
}
