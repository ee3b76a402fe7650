package remote

import (
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// DescribeCircuitSettings says in a sentence whether a cluster proves tenants' own circuits.
func DescribeCircuitSettings(s *rppv1.CircuitSettings) string {
	if !s.GetEnabled() {
		return "registered circuits are disabled"
	}
	text := fmt.Sprintf("registered circuits are enabled; a job needs %d conjectured bits of security", s.FloorConjecturedBits)
	if s.FloorProvenBits > 0 {
		text += fmt.Sprintf(" and %d proven bits", s.FloorProvenBits)
	}
	return text
}
