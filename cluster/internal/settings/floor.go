package settings

import (
	"math"

	"rpp-node/cluster/state/fsm"
)

// lowestFloor is the stored key of the lowest security floor that the cluster has had. It is not a setting.
const lowestFloor = "cluster.lowest_security_floor"

// LowestFloor returns the lowest security floor that a cluster has had. Voters verify jobs against it, so that a higher
// floor does not turn the proof of an earlier job into a false proof, for which its worker would be blamed.
func LowestFloor(s *fsm.State, present float64) float64 {
	if bits, stored := s.Setting(lowestFloor); stored {
		return min(present, math.Float64frombits(bits))
	}
	return present
}

// RememberFloor returns the command that must precede a change of the security floor.
func RememberFloor(s *fsm.State, present float64) fsm.Command {
	return &fsm.PutSettings{Settings: []fsm.Setting{{Key: lowestFloor, Value: math.Float64bits(LowestFloor(s, present))}}}
}
