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
		{Role: "voter", Liveness: "dead", Version: "0.10.0"},
		{Role: "voter", Liveness: "alive", Version: "1.0.0"},
		{Role: "worker", Liveness: "alive", Version: "0.9.0"},
	}
	if err := refuseOlderVoters(members); err != nil {
		t.Error(err)
	}
	for _, liveness := range []string{"alive", "suspect", "dead", "left", "stale", "unknown"} {
		for _, version := range []string{"0.9.0", "0.8.0", ""} {
			voter := &rppv1.Member{Role: "voter", Liveness: liveness, Version: version}
			if err := refuseOlderVoters(append(members, voter)); !fault.Is(err, fault.CodeOldRelease) {
				t.Errorf("%v: %v", voter, err)
			}
		}
	}
}
