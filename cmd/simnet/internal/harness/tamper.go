package harness

import (
	"context"
	"fmt"
	"strings"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/simnet/internal/summary"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/consensustest"
)

// tampering tries each forgery in its turn.
type tampering struct {
	*load
	summary *summary.Consensus
}

// kind is one kind of tampering: forgeries of a proof, and a witness that nobody signed.
type kind struct {
	name    string
	counted *summary.Tamper // nil if the scenario does without
	lies    []consensustest.Forgery
	corrupt func(w *consensus.Witness)
}

// tamper tries one forgery of each kind on a quorum, and says what became of them. An
// attempt is rejected if the verifier refuses the forged proof, and the cluster a witness
// that was tampered with in the same place.
func (t *tampering) tamper(ctx context.Context, a *asked) (string, error) {
	var said []string
	for _, k := range []kind{
		{"VRF", t.summary.TamperVRF, consensustest.Outputs(), func(w *consensus.Witness) {
			w.Ballots[0].VRF = w.Ballots[1].VRF
		}},
		{"quorum", t.summary.TamperQuorum, consensustest.Roots(), func(w *consensus.Witness) {
			w.Ballots[0].Signature = w.Ballots[1].Signature
		}},
	} {
		if k.counted == nil {
			continue
		}
		lie := &k.lies[k.counted.Attempts%len(k.lies)]
		k.counted.Attempts++
		o, err := t.attacker.Try(lie, a.Witness, a.spec)
		if err != nil {
			return "", fmt.Errorf("%s: %w", k.name, err)
		}
		taken, err := t.takes(ctx, a.Witness, k.corrupt)
		if err != nil {
			return "", fmt.Errorf("%s: %w", k.name, err)
		}
		switch {
		case o.Accepted:
			k.counted.UnexpectedAccepts++
			said = append(said, fmt.Sprintf("%s: %s: ACCEPTED, %s", k.name, o.Lie, o.Why))
		case taken:
			k.counted.UnexpectedAccepts++
			said = append(said, k.name+": an invalid witness was PROVED")
		default:
			k.counted.Rejected++
			said = append(said, fmt.Sprintf("%s: %s: refused (%s)", k.name, o.Lie, o.Why))
		}
	}
	return strings.Join(said, "; "), nil
}

// takes reports whether the cluster proves a corrupted witness.
func (l *load) takes(ctx context.Context, honest *consensus.Witness, corrupt func(*consensus.Witness)) (bool, error) {
	ctx = api.WithStallLimit(ctx, api.StallLimit{After: jobTimeout})
	w := *honest
	w.Ballots = append([]consensus.Ballot(nil), honest.Ballots...)
	corrupt(&w)
	id, err := l.cluster.Submit(ctx, client.Request{Family: consensus.Family, Witness: w.AppendBinary(nil)})
	switch {
	case err != nil && fault.Is(api.FromError(err), fault.CodeWitness):
		return false, nil
	case err != nil:
		return false, api.FromError(err)
	}
	job, err := awaitJob(ctx, l.cluster.Watch, id)
	if err != nil {
		return false, err
	}
	return job.State == rppv1.JobState_JOB_STATE_RELEASED, nil
}
