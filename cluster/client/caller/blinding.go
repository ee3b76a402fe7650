package caller

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/system/weakness"
)

// checkRenewal refuses a job that relies on the renewal of its blinding, while a voter may run 0.9.0. As the leader,
// that voter would give the job to workers that prove the traces as they are, also if their blinding fields are zero.
func (j *CircuitJob) checkRenewal(ctx context.Context) error {
	accepted := slices.Contains(j.request.AcceptWeaknesses, string(weakness.RevealedBus))
	if accepted || !j.hides() || !j.request.Circuit.decoded.SharesBus() {
		return nil
	}
	resp, err := j.caller.Cluster.Members(ctx, &rppv1.MembersRequest{})
	if err != nil {
		return err
	}
	return refuseOlderVoters(resp.Members)
}

// refuseOlderVoters also counts a voter that is down, because it may return and lead while the job is queued.
func refuseOlderVoters(members []*rppv1.Member) error {
	for _, m := range members {
		if m.Role == identity.Voter.String() && mayLackRenewal(m.Version) {
			refusal := fault.New(fault.CodeOldRelease, "the last known release of voter %s is %s, and hiding proofs before 0.10.0 can reveal the messages on a bus",
				m.Name, cmp.Or(m.Version, "not recorded"))
			refusal.Remedy = "ask an operator to upgrade and start every voter, or to remove those that are gone; or prove on this machine"
			return refusal
		}
	}
	return nil
}

// mayLackRenewal reports whether a version is unknown, or is that of a release before 0.10.0.
func mayLackRenewal(version string) bool {
	var minor int
	_, err := fmt.Sscanf(version, "0.%d.", &minor)
	return version == "" || err == nil && minor < 10
}
