package jobspec

import "rpp-node/cluster/state/fsm"

// The limits above which a job is heavy.
const (
	lightCells        = 1 << 31
	lightWitnessBytes = 16 << 30
	lightWireBytes    = 1 << 30
)

// IsHeavy reports whether a job has very much work, very large traces or a very large quotient.
func IsHeavy(j *fsm.Job) bool {
	large := j.Cells > lightCells || j.WitnessBytes > lightWitnessBytes
	return j.IsRegistered() && large || j.SplitProfile.WireBytes > lightWireBytes
}
