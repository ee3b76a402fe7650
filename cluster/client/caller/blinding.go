package caller

import (
	"context"
	"slices"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/prover/system/weakness"
)

// checkRenewal refuses a job that relies on the renewal of its blinding, while a voter runs 0.9.0. As the leader, that
// voter would give the job to workers that prove the traces as they are, also if their blinding fields are zero.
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

func refuseOlderVoters(members []*rppv1.Member) error {
	for _, m := range members {
		// The version of a voter that is down may be the one with which it has joined.
		if m.Role == identity.Voter.String() && m.Liveness == "alive" && strings.HasPrefix(m.Version, "0.9.") {
			refusal := fault.New(fault.CodeOldRelease, "voter %s runs release %s, whose hiding proofs can reveal the messages on a bus", m.Name, m.Version)
			refusal.Remedy = "ask an operator to upgrade all voters, or prove on this machine"
			return refusal
		}
	}
	return nil
}
