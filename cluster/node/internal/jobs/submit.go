package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/commit"
	"rpp-node/cluster/internal/tracing"
	"rpp-node/cluster/keys"
	"rpp-node/cluster/leader"
	"rpp-node/cluster/node/internal/fairqueue"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/prover/circuit"
	"rpp-node/prover/key"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
	"rpp-node/prover/spec"
	"rpp-node/scheduler"
)

// Submit takes a job: what it asks for is settled, its place is reserved, its witness is
// stored on a quorum, and then the cluster agrees to it.
func (js *Service) Submit(ctx context.Context, caller api.Caller, req *rppv1.SubmitRequest) (_ *rppv1.SubmitResponse, refusal error) {
	began := js.Self.Now()
	defer func() { js.Telemetry.CountRefusal(ctx, refusal) }()
	if req.Tenant == "" {
		return nil, fault.New(fault.CodeField, "tenant: empty; an operator names the tenant whose job it is")
	}
	if req.ChainId != js.Self.ChainID {
		return nil, fault.New(fault.CodeChain, "chain_id: %d, this cluster proves for chain %d", req.ChainId, js.Self.ChainID)
	}
	if err := js.shed(ctx, req); err != nil {
		return nil, err
	}
	o, err := js.resolve(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := js.follows(req.Follows, o.spec); err != nil {
		return nil, err
	}
	id := fsm.JobID(o.spec.ID())
	if job, err := js.Submitted(ctx, id, req.Tenant, cmp.Or(req.IdempotencyKey, id.String())); err != nil {
		return nil, err
	} else if job != nil {
		return &rppv1.SubmitResponse{Job: js.jobMessage(ctx, job), Existing: true}, nil
	}
	result, err := js.accept(ctx, caller, req, id, o)
	if err != nil {
		return nil, err
	}
	if !result.Existing {
		js.Telemetry.Traces.Record(tracing.Span{Job: id, Name: "submit", From: began, To: js.Self.Now(), Attributes: []string{"tenant", req.Tenant}})
		js.Recorder.RecordLater(commit.Actor(caller), "job.accept", id.String(), "family", o.variant.Family, "tenant", req.Tenant)
	}
	return &rppv1.SubmitResponse{Job: js.jobMessage(ctx, result.Job), Existing: result.Existing}, nil
}

// shed refuses what is too much before anything is computed for it: finding out which job
// is asked for takes as long as a good part of its proof, and many may ask. A call under a
// key that is known has its job already.
func (js *Service) shed(ctx context.Context, req *rppv1.SubmitRequest) error {
	if req.IdempotencyKey == "" {
		return nil // it is known by its job only
	}
	known := false
	js.Machine.View(func(s *fsm.State) { _, known = s.ByKey(req.Tenant, req.IdempotencyKey) })
	if known {
		return nil
	}
	return js.Leader.Full(ctx, req.Tenant, keys.ClassOf(req.Family))
}

// Submitted finds what the same call has brought about before: it is answered as it was,
// however full the cluster is by now.
func (js *Service) Submitted(ctx context.Context, id fsm.JobID, tenant, key string) (*fsm.Job, error) {
	find := func() (found *fsm.Job) {
		js.Machine.View(func(s *fsm.State) {
			if j, ok := s.Job(id); ok && (j.Live() || j.State == fsm.Released) && slices.ContainsFunc(j.Subscriptions, func(x fsm.Subscription) bool {
				return x.Tenant == tenant && x.Key == key && x.Interest == fsm.Active
			}) {
				found = j
			}
		})
		return found
	}
	if find() == nil {
		return nil, nil
	}
	err := js.Commit.Linearize(ctx)
	return find(), err
}

// order is what a submission comes to.
type order struct {
	variant fsm.VariantID
	spec    *spec.Spec
	witness []byte // in its binary form
	cost    proving.Cost
	class   scheduler.Class
}

// prepare finds out which circuit a witness is for, and what it proves: a good part of the work
// of a proof.
func (js *Service) prepare(ctx context.Context, req *rppv1.SubmitRequest) (*proving.Prepared, error) {
	done, err := js.Slots.Acquire(ctx, fairqueue.KeyOf(req.Tenant, ""))
	if err != nil {
		return nil, err
	}
	defer done()
	return proving.PrepareWithin(req.Family, req.Witness, keys.Allowed(js.View.LogVersion()))
}

// resolve reads the witness and settles variant, key, public values and cost.
func (js *Service) resolve(ctx context.Context, req *rppv1.SubmitRequest) (*order, error) {
	p, err := js.prepare(ctx, req)
	var invalid *proving.InvalidWitness
	switch {
	case errors.As(err, &invalid) && errors.Is(err, circuit.ErrUnknown): // decoders know every variant
		return nil, fault.New(fault.CodeNotFinalised, "%w", err)
	case errors.As(err, &invalid):
		return nil, fault.New(fault.CodeWitness, "witness: %w", err)
	case errors.Is(err, circuit.ErrUnknown):
		return nil, fault.New(fault.CodeFamily, "family: %w", err)
	case err != nil:
		return nil, err
	}
	if err := p.Variant.CheckMinVersion(view.MinVersionIn(js.Machine)); err != nil {
		return nil, fault.New(fault.CodeMinVersion, "%w", err)
	}
	o := &order{variant: fsm.VariantID{
		Family: req.Family, Variant: p.Variant.KeyName(), Profile: cmp.Or(req.Profile, keys.DefaultProfile), Hash: cmp.Or(req.Hash, keys.DefaultHash),
	}, class: keys.ClassOf(req.Family)}
	k, err := js.KeyService.KeyToSubmit(ctx, o.variant)
	if err != nil {
		return nil, err
	}
	vk, err := js.Keys.Verifying(ctx, k.Fingerprint)
	if err != nil {
		return nil, err
	}
	switch o.spec, o.witness, err = p.Spec(vk, js.Self.ChainID); {
	case errors.Is(err, circuit.ErrChain):
		return nil, fault.New(fault.CodeChain, "%w", err)
	case err != nil:
		js.Telemetry.Refused(telemetry.WitnessTamper(req.Family, err), req.Family, err.Error(), "epoch", k.Epoch)
		return nil, fault.New(fault.CodeWitness, "witness: %w", err)
	}
	if o.cost, err = js.predictor.Cost(o.spec, max(1, runtime.GOMAXPROCS(0))); err != nil {
		return nil, err
	}
	return o, js.checkFloor(p, vk, o.cost)
}

// checkFloor refuses specs that prove too little, naming the term that binds.
func (js *Service) checkFloor(p *proving.Prepared, vk *key.Verifying, c proving.Cost) error {
	if c.Bits >= js.Self.SecurityFloor {
		return nil
	}
	why := fmt.Sprintf("%.2f bits are proven", c.Bits)
	if s, err := vk.System(p.Variant.Circuit(), js.Self.ChainID); err == nil {
		if r, err := vk.Analyse(s); err == nil {
			if err := soundness.CheckFloor(r, js.Self.SecurityFloor); err != nil {
				why = err.Error()
			}
		}
	}
	return fault.New(fault.CodeFloor, "profile %s: %s; the cluster's floor is %g", vk.Profile.Name, why, js.Self.SecurityFloor)
}

// accept makes the job durable and has the cluster agree to it.
func (js *Service) accept(ctx context.Context, caller api.Caller, req *rppv1.SubmitRequest, id fsm.JobID, o *order) (*fsm.Result, error) {
	digest := fsm.Digest(o.spec.Witness)
	// A majority could store the witness without this node, but it must not run out of
	// space while it leads.
	if err := js.Replica.Admit(int64(len(o.witness))); err != nil {
		return nil, js.Replica.DiskError(err)
	}
	c := &fsm.SubmitJob{
		Tenant: req.Tenant, IdempotencyKey: cmp.Or(req.IdempotencyKey, id.String()),
		Statement: fsm.Statement{
			Spec: o.spec.Encode(), VariantID: o.variant, Fingerprint: o.spec.Fingerprint, WitnessDigest: digest, WitnessBytes: uint64(len(o.witness)),
		},
		Demand: fsm.Demand{Class: uint8(o.class), Cells: o.cost.Cells, MemoryBytes: uint64(o.cost.PeakBytes)},
	}
	return js.Leader.Submit(ctx, leader.Submission{
		Command: c, More: req.More, Propose: func() (*fsm.Result, error) { return js.Commit.Propose(ctx, caller, c) },
		Store: func(voter fsm.NodeID, done func(error)) {
			if !js.Tasks.Go(func(ctx context.Context) { done(js.Replica.StoreWitnessOn(ctx, voter, id, digest, o.witness)) }) {
				done(fault.New(fault.CodeStarting, "the node stops"))
			}
		},
	})
}
