package jobs

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/jobspec"
	"rpp-node/cluster/keys"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/prover/registered"
	"rpp-node/prover/spec"
	"rpp-node/prover/system"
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
	done, err := js.Slots.Acquire(ctx, verify.QueueKey(req.Tenant, ""))
	if err != nil {
		return nil, err
	}
	defer done()
	sys, err := js.Circuits.System(ctx, fingerprint)
	if err != nil {
		return nil, err
	}
	s, job, err := prepareRegistered(sys, req)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	o := &order{
		variant: fsm.VariantID{Family: s.Family, Variant: s.Variant, Profile: s.Profile, Hash: s.Hash},
		spec:    s, witness: req.Witness, witnessBytes: uint64(job.WitnessBytes), frugalBytes: job.FrugalBytes, cost: job.Cost, class: keys.ClassOf(s.Family),
		security: verify.Security{Proven: job.Cost.Bits, Conjectured: job.ConjecturedBits},
	}
	return o, checkRegisteredFloors(o.security, policy)
}

func prepareRegistered(sys *system.System, req *rppv1.SubmitRequest) (*spec.Spec, registered.Job, error) {
	if len(req.WitnessDigest) > 0 {
		return registered.PrepareAttached(sys, req.Tenant, req.Statement, [32]byte(req.WitnessDigest))
	}
	return registered.Prepare(sys, req.Tenant, req.Witness)
}

// mayUse returns the settings, and an error unless the tenant may submit jobs for the circuit.
func (js *Service) mayUse(tenant string, fingerprint fsm.Digest) (policy fsm.CircuitPolicy, refusal *fault.Error) {
	js.Machine.View(func(s *fsm.State) {
		policy, refusal = s.CircuitPolicy(), s.CircuitsEnabled()
		if _, ok := s.Circuit(tenant, fingerprint); !ok && refusal == nil {
			refusal = fsm.NoCircuit(tenant, fingerprint)
		}
	})
	return policy, refusal
}

func checkRegisteredFloors(s verify.Security, policy fsm.CircuitPolicy) error {
	kind, bits, floor := "conjectured", s.Conjectured, policy.ConjecturedBits
	if bits >= float64(floor) {
		kind, bits, floor = "proven", s.Proven, policy.ProvenBits
	}
	if bits >= float64(floor) {
		return nil
	}
	err := fault.New(fault.CodeFloor, "the job has %.2f %s bits of security, but the cluster's floor for registered circuits is %d", bits, kind, floor)
	err.Remedy = "use more queries, a larger blow-up or more grinding, or ask the operator to lower the floor for registered circuits"
	return err
}
