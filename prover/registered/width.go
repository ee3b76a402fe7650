//width:31

package registered

import (
	"rpp-node/prover/capability"
	"rpp-node/prover/driver"
	"rpp-node/prover/gpusize"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

func jobStatement(st *verifier.Statement) *verifier.Statement { return st }

// gpuBytes returns ThreadModel.CardBytes and ThreadModel.TakeoverBytes.
func gpuBytes(s *system.System, in *outline) (card, takeover int64) {
	if capability.GPU.Check(capability.Needs(s)) != nil {
		return 0, 0
	}
	shape := shapeOf(s, in, plannedWorkers)
	takeover = shape.Footprint(driver.Mode{GPU: true}).Peak - shape.Footprint(driver.Mode{}).Peak
	return gpusize.Planned(s, in.statement.LogHeights), takeover
}
