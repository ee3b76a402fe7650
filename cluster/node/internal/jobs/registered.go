package jobs

import (
	"context"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// resolveRegistered is resolve for a job of a registered circuit.
func (js *Service) resolveRegistered(ctx context.Context, req *rppv1.SubmitRequest) (*order, error) {
	fingerprint := fsm.Digest(req.CircuitFingerprint)
	policy, refusal := js.mayUse(req.Tenant, fingerprint)
	if refusal != nil { // a new leader may not have applied the registration or the settings yet
		if err := js.Commit.Linearize(ctx); err != nil {
			return nil, err
		}
		if policy, refusal = js.mayUse(req.Tenant, fingerprint); refusal != nil {
			return nil, refusal
		}
	}
	done, err := js.CircuitSlots.Acquire(ctx, verify.QueueKey(req.Tenant, ""))
	if err != nil {
		return nil, err
	}
	defer done()
	sys, err := js.Circuits.System(ctx, fingerprint)
	if err != nil {
		return nil, err
	}
	witness, err := witnessOf(sys, req)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	s, job, err := prepareRegistered(sys, req, witness)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	if sys.Scheme().Hides() && !s.Attached && !req.StoreHidingTraces {
		refusal := fault.New(fault.CodeField, "store_hiding_traces: the circuit hides its witness, but the voters would store the traces and the seed of this job, under keys that they hold")
		refusal.Remedy = "submit an attached job, as 'rpp-node submit' does; to let the voters read the traces, set store_hiding_traces, or pass --store to a program of this release"
		return nil, refusal
	}
	if err := jobspec.CheckLeaks(sys, s.LogHeights, req.AcceptWeaknesses); err != nil {
		return nil, err
	}
	o := &order{
		variant: fsm.VariantID{Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash},
		spec:    s, witness: witness, witnessBytes: uint64(job.WitnessBytes), frugalBytes: job.FrugalBytes, cost: job.Cost, class: keys.ClassOf(s.Family),
		security: verify.Security{Proven: job.Cost.Bits, Conjectured: job.ConjecturedBits}, proofBytesMax: uint64(job.ProofBytesMax),
		splitProfile: jobplan.SplitProfileOf(job.Split), plans: jobplan.SchedulerPlans(sys.ClusterPlans(s.LogHeights, job.Record())),
	}
	o.belowFloor = jobspec.CheckFloors(&job.Soundness, policy.ConjecturedBits, policy.ProvenBits)
	return o, nil
}

// witnessOf returns the witness of a request. It joins the files in the same way as a client does, so both get the same job.
func witnessOf(sys custom.Circuit, req *rppv1.SubmitRequest) ([]byte, error) {
	if len(req.Traces) == 0 {
		return req.Witness, nil
	}
	var seed *[mask.SeedBytes]byte
	if len(req.Seed) > 0 {
		seed = (*[mask.SeedBytes]byte)(req.Seed)
	}
	pieces, err := sys.WitnessPieces(req.Statement, req.Traces, seed)
	req.Witness = slices.Concat(pieces...) // The joined copy is wiped with the request.
	return req.Witness, err
}

func prepareRegistered(sys custom.Circuit, req *rppv1.SubmitRequest, witness []byte) (*spec.Spec, registered.Job, error) {
	if len(req.WitnessDigest) > 0 {
		return sys.PrepareAttached(req.Tenant, req.Statement, [32]byte(req.WitnessDigest))
	}
	return sys.Prepare(req.Tenant, witness)
}

// mayUse returns the settings, and an error unless the tenant may submit jobs for the circuit.
func (js *Service) mayUse(tenant string, fingerprint fsm.Digest) (policy fsm.CircuitPolicy, refusal *fault.Error) {
	var circuit fsm.Circuit
	var known bool
	js.Machine.View(func(s *fsm.State) {
		policy, refusal = s.CircuitPolicy(), s.CheckCircuitsEnabled()
		circuit, known = s.Circuit(tenant, fingerprint)
	})
	switch {
	case refusal != nil:
	case !known:
		refusal = fsm.NoCircuitError(tenant, fingerprint)
	case js.Replica.HasLost(circuit.CircuitBlobs): // After this code, a client registers the circuit, which restores the files.
		refusal = fault.New(fault.CodeNoCircuit, "the cluster has lost a file of circuit %s of tenant %s", fingerprint, tenant)
	}
	return policy, refusal
}
