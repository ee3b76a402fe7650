package caller

import (
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

// An upgraded leader passes over an older worker, so only the voters matter.
func TestBlindedJobNeedsUpgradedVoters(t *testing.T) {
	members := []*rppv1.Member{
		{Role: "voter", Liveness: "alive", Version: "0.10.0"},
		{Role: "voter", Liveness: "dead", Version: "0.9.0"},
		{Role: "worker", Liveness: "alive", Version: "0.9.0"},
	}
	if err := refuseOlderVoters(members); err != nil {
		t.Error(err)
	}
	if err := refuseOlderVoters(append(members, &rppv1.Member{Role: "voter", Liveness: "alive", Version: "0.9.0"})); !fault.Is(err, fault.CodeOldRelease) {
		t.Error(err)
	}
}
