package health

import (
	"fmt"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// The keys of StatusResponse.Unknown.
const (
	FieldMembers       = "members"
	FieldQueue         = "queue"
	FieldDecisions     = "decisions"
	FieldKeys          = "keys"
	FieldCapacity      = "capacity"
	FieldAdmission     = "admission"
	FieldFrozen        = "frozen"
	FieldLogVersion    = "log_version"
	FieldMinVersion    = "min_circuit_version"
	FieldExpiringPools = "expiring_pools_ms"
)

// MarkUnknown records that no leader has contributed to a status. Only the leader has the scheduler's state, and only
// the leader can tell that its copy of the replicated state is current.
func MarkUnknown(s *rppv1.StatusResponse, reason string) {
	s.Unknown = map[string]string{}
	for _, field := range []string{
		FieldMembers, FieldQueue, FieldDecisions, FieldKeys, FieldCapacity, FieldAdmission,
		FieldFrozen, FieldLogVersion, FieldMinVersion, FieldExpiringPools,
	} {
		s.Unknown[field] = reason
	}
}

// DescribeQuorum says how many voters are reachable, and names the other voters.
func DescribeQuorum(q *rppv1.Quorum) string {
	verb := "are"
	if q.Reachable == 1 {
		verb = "is"
	}
	text := fmt.Sprintf("%d of %d voters %s reachable", q.Reachable, q.Voters, verb)
	if len(q.Unreachable) > 0 {
		text += "; no answer from " + strings.Join(q.Unreachable, ", ")
	}
	return text
}
