package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/internal/base/stack"
	"rpp-node/cluster/internal/base/wait"
	"rpp-node/cluster/internal/leader"
	"rpp-node/cluster/internal/recording/tracing"
	"rpp-node/cluster/internal/transfer/pacing"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobplan"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/state/keys"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/system/soundness"
	"rpp-node/scheduler"
	"rpp-node/scheduler/costmodel"
)

// Submit accepts a job. It determines the job's spec, reserves a place in the queue, stores the witness on a
// quorum of voters, and then commits the job.
func (js *Service) Submit(ctx context.Context, caller api.Caller, req *rppv1.SubmitRequest) (_ *rppv1.SubmitResponse, refusal error) {
	began := js.Self.Now()
	secret := secretOf(ctx, req)
	defer secret.removeReader()
	defer func() { js.Telemetry.CountRefusal(ctx, refusal) }()
	if req.Tenant == "" {
		return nil, fault.New(fault.CodeField, "tenant: required; an operator must name the tenant that the job belongs to")
	}
	family, resolve := req.Family, js.resolve
	if len(req.CircuitFingerprint) > 0 {
		family, resolve = fsm.RegisteredFamily, js.resolveRegistered
	} else if req.ChainId != js.Self.ChainID {
		return nil, fault.New(fault.CodeChain, "chain_id: the request is for chain %d, but this cluster proves for chain %d", req.ChainId, js.Self.ChainID)
	}
	if err := js.shed(ctx, req, family); err != nil {
		return nil, err
	}
	o, err := resolve(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := js.follows(req.Follows, o.spec); err != nil {
		return nil, err
	}
	o.secret = secret
	return js.submitOrder(ctx, caller, req, o, began)
}

// submitOrder accepts a resolved submission, unless an identical earlier call has done so.
func (js *Service) submitOrder(ctx context.Context, caller api.Caller, req *rppv1.SubmitRequest, o *order, began time.Time) (*rppv1.SubmitResponse, error) {
	id := fsm.JobID(o.spec.ID())
	if job, err := js.Submitted(ctx, id, req.Tenant, cmp.Or(req.IdempotencyKey, id.String())); err != nil {
		return nil, err
	} else if job != nil {
		return &rppv1.SubmitResponse{Job: js.submittedMessage(ctx, caller, job, req.Tenant), Existing: true}, nil
	}
	if o.belowFloor != nil {
		return nil, o.belowFloor
	}
	result, err := js.accept(ctx, caller, req, id, o, urgencyOf(req, began))
	if err != nil {
		return nil, err
	}
	if !result.Existing {
		js.Telemetry.Traces.Record(tracing.Span{Job: id, Name: "submit", From: began, To: js.Self.Now(), Attributes: []string{"tenant", req.Tenant}})
	}
	return &rppv1.SubmitResponse{Job: js.submittedMessage(ctx, caller, result.Job, req.Tenant), Existing: result.Existing}, nil
}

// urgencyOf returns the deadline, the priority and the limit on workers of a request that arrived at the given time.
func urgencyOf(req *rppv1.SubmitRequest, arrived time.Time) fsm.Urgency {
	u := fsm.Urgency{Priority: req.Priority, WorkersMax: uint8(req.MaxWorkers)}
	if req.DeadlineInMs > 0 {
		u.DeadlineMS = arrived.UnixMilli() + req.DeadlineInMs
	}
	return u
}

// shed rejects a submission early if the queue is full. Determining the job's spec takes a large fraction of the
// proving time, and many clients may submit at once. A call with a known idempotency key is not rejected, because
// its job already exists.
func (js *Service) shed(ctx context.Context, req *rppv1.SubmitRequest, family string) error {
	if req.IdempotencyKey == "" {
		return nil // without a key, only the job ID can identify a retry
	}
	known := false
	js.Machine.View(func(s *fsm.State) { _, known = s.JobByIdempotencyKey(req.Tenant, req.IdempotencyKey) })
	if known {
		return nil
	}
	return js.Leader.Full(ctx, req.Tenant, keys.ClassOf(family))
}

// Submitted returns the job that an identical earlier call created, or nil. A retry therefore gets the same
// response even if the cluster has become full. A job that is marked as fetched is not returned, because a new
// submission must clear that mark.
func (js *Service) Submitted(ctx context.Context, id fsm.JobID, tenant, key string) (*fsm.Job, error) {
	find := func() (found *fsm.Job) {
		js.Machine.View(func(s *fsm.State) {
			if j, ok := s.Job(id); ok && (j.IsLive() || j.State == fsm.Released) && !j.Fetched && slices.ContainsFunc(j.Subscriptions, func(x fsm.Subscription) bool {
				return x.Tenant == tenant && x.Key == key && x.Status == fsm.Active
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

// order is a resolved submission.
type order struct {
	variant       fsm.VariantID
	spec          *spec.Spec
	witness       []byte // in its binary form; nil for an attached job
	witnessBytes  uint64 // set for a registered circuit
	frugalBytes   int64  // for a registered circuit, see leader.Submission
	plans         costmodel.Plans
	proofBytesMax uint64 // for a registered circuit, the largest proof file that the job can have
	cost          engine.Cost
	splitProfile  fsm.StoredSplitProfile
	class         scheduler.Class
	security      verify.Security // recorded only for a registered circuit
	secret        *secretRequest  // the request that holds the witness, if it must be wiped
	// belowFloor refuses a new job. A repeated submission still finds its job, which may
	// have been accepted under a lower floor, or by a leader whose release computes more bits.
	belowFloor error
}

// prepare determines which circuit a witness is for and what it proves. This is a large fraction of the work of a
// proof.
func (js *Service) prepare(ctx context.Context, req *rppv1.SubmitRequest) (*family.Prepared, error) {
	done, err := js.Slots.Acquire(ctx, verify.QueueKey(req.Tenant, ""))
	if err != nil {
		return nil, err
	}
	defer done()
	return family.PrepareWithin(req.Family, req.Witness, jobspec.Allowed(js.View.LogVersion()))
}

// resolve parses the witness and determines the variant, the key, the public values and the cost.
func (js *Service) resolve(ctx context.Context, req *rppv1.SubmitRequest) (*order, error) {
	p, err := js.prepare(ctx, req)
	var invalid *engine.InvalidWitness
	switch {
	case errors.As(err, &invalid) && errors.Is(err, circuit.ErrUnknown): // the decoders know every variant, even those that are not allowed yet
		return nil, fault.New(fault.CodeNotFinalised, "%w", err)
	case errors.Is(err, circuit.ErrMinVersion):
		return nil, fault.New(fault.CodeMinVersion, "witness: %w", err)
	case errors.As(err, &invalid):
		js.Telemetry.WitnessRefused(req.Family, req.Tenant, err)
		return nil, fault.New(fault.CodeWitness, "witness: %w", err)
	case errors.Is(err, circuit.ErrUnknown):
		return nil, fault.New(fault.CodeFamily, "family: %w", err)
	case err != nil:
		return nil, err
	}
	o := &order{variant: fsm.VariantID{
		Family: req.Family, Variant: p.Variant.KeyName(), Profile: cmp.Or(req.Profile, keys.DefaultProfile), Hash: cmp.Or(req.Hash, keys.DefaultHash),
	}, class: keys.ClassOf(req.Family)}
	o.belowFloor = js.checkFloor(p.Variant, o.variant)
	if o.belowFloor != nil && !js.hasKey(o.variant) { // A refused job must not register a key on every node.
		return nil, o.belowFloor
	}
	k, err := js.KeyService.KeyToSubmit(ctx, o.variant)
	if err != nil {
		return nil, js.Replica.DiskError(err) // A new key needs space too.
	}
	vk, err := js.Keys.Verifying(ctx, k.Fingerprint)
	if err != nil {
		return nil, err
	}
	switch o.spec, o.witness, err = p.Spec(vk, js.Self.ChainID); {
	case errors.Is(err, circuit.ErrChain):
		refusal := fault.New(fault.CodeChain, "%w", err)
		refusal.Remedy = fmt.Sprintf("make the witness for chain %[1]d; for a sample, run 'rpp-node witness sample' with --chain-id %[1]d", js.Self.ChainID)
		return nil, refusal
	case err != nil:
		js.Telemetry.Refused(telemetry.WitnessTamper(req.Family, err), req.Family, err.Error(), "tenant", req.Tenant, "epoch", k.Epoch)
		return nil, fault.New(fault.CodeWitness, "witness: %w", err)
	}
	if o.cost, err = js.predictor.Cost(o.spec, max(1, runtime.GOMAXPROCS(0))); err != nil {
		return nil, err
	}
	split, err := js.predictor.Split(o.spec)
	if err != nil {
		return nil, err
	}
	o.splitProfile = jobplan.SplitProfileOf(split)
	if o.plans, err = js.predictor.Plans(o.spec); err != nil {
		return nil, err
	}
	return o, nil
}

// hasKey reports whether a variant has a key under which a submission could find its job.
func (js *Service) hasKey(id fsm.VariantID) bool {
	return slices.ContainsFunc(js.View.Keys(), func(k fsm.Key) bool { return k.VariantID == id })
}

// checkFloor rejects a profile under which a variant has fewer proven bits than the cluster's floor. The remedy names a
// profile that has enough. An unknown profile or hash is reported later, when its key is requested.
func (js *Service) checkFloor(v *circuit.Variant, id fsm.VariantID) error {
	provenBits := func(profile string) (float64, error) {
		c, err := js.predictor.Cost(&spec.Spec{Family: v.Family, Variant: v.Name, Profile: profile, Hash: id.Hash}, 1)
		return c.Bits, err
	}
	floor := js.Policy.SecurityFloor()
	bits, err := provenBits(id.Profile)
	if err != nil || bits >= floor {
		return nil
	}
	refusal := fault.New(fault.CodeFloor, "profile %s: the job has %s proven bits of security, but the cluster's security floor is %g bits",
		id.Profile, soundness.FormatBits(bits), floor)
	refusal.Remedy = "no profile reaches that floor for this circuit; ask an operator to lower cluster.security_floor"
	for _, other := range soundness.Profiles() {
		if bits, err := provenBits(other.Name); err == nil && bits >= floor {
			refusal.Remedy = "choose the profile '" + other.Name + "'"
			break
		}
	}
	return refusal
}

// accept stores the witness durably, unless the job is attached, and commits the job.
func (js *Service) accept(ctx context.Context, caller api.Caller, req *rppv1.SubmitRequest, id fsm.JobID, o *order, urgency fsm.Urgency) (*fsm.Result, error) {
	digest := fsm.Digest(o.spec.Witness)
	// A majority could store the witness without this node, but the leader must not run out of disk space.
	if err := js.Replica.Admit(int64(len(o.witness))); err != nil {
		return nil, js.Replica.DiskError(err)
	}
	c := &fsm.SubmitJob{
		Tenant: req.Tenant, IdempotencyKey: cmp.Or(req.IdempotencyKey, id.String()),
		Statement: fsm.Statement{
			Spec: o.spec.Encode(), VariantID: o.variant, Fingerprint: o.spec.Fingerprint, WitnessDigest: digest,
			WitnessBytes: cmp.Or(uint64(len(o.witness)), o.witnessBytes), Attached: o.spec.Attached,
		},
		Demand: fsm.Demand{
			Class: uint8(o.class), Cells: o.cost.Cells, MemoryBytes: uint64(o.cost.PeakBytes),
			ProvenBits: o.security.Proven, ConjecturedBits: o.security.Conjectured, ProofBytesMax: o.proofBytesMax, SplitProfile: o.splitProfile,
		},
		Urgency: urgency,
	}
	note := fsm.NewAuditNote("job.accept", id.String(), "family", o.variant.Family, "tenant", req.Tenant)
	return js.Leader.Submit(ctx, leader.Submission{
		Command: c, More: req.More, FrugalBytes: uint64(o.frugalBytes), Plans: o.plans,
		Propose: func() (*fsm.Result, error) { return js.Commit.Step(ctx, caller, c, note) },
		Store: func(voter fsm.NodeID, done func(error)) {
			o.secret.addReader()
			store := func(running context.Context) {
				stack.Reserve()
				defer o.secret.removeReader()
				storing, cancel := js.lateCopies.outlastCall(running, ctx, int64(len(o.witness)), js.Self.Pressure)
				defer cancel()
				storing = pacing.WithProgress(storing, pacing.ProgressOf(ctx))
				done(js.Replica.StoreWitnessOn(storing, voter, c.Tenant, id, digest, o.witness))
			}
			if !js.Tasks.Go(store) {
				o.secret.removeReader()
				done(fault.New(fault.CodeStarting, "the node is shutting down"))
			}
		},
	})
}

// lateCopies counts the witnesses that are still on their way to a voter after their submissions have ended.
type lateCopies struct{ bytes atomic.Int64 }

// outlastCall returns the context for copying a witness. It ends with running, or lateCopyTime after the call has ended.
// If the witness does not fit within lateCopyBytes, or the node is short of memory, it ends after lateCopyGrace instead.
func (l *lateCopies) outlastCall(running, call context.Context, witnessBytes int64, pressure *share.Pressure) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(running)
	stop := context.AfterFunc(call, func() {
		defer cancel()
		if !wait.Sleep(ctx, lateCopyGrace) || pressure.IsHigh() {
			return
		}
		defer l.bytes.Add(-witnessBytes)
		if l.bytes.Add(witnessBytes) <= lateCopyBytes {
			wait.Sleep(ctx, lateCopyTime-lateCopyGrace)
		}
	})
	return ctx, func() {
		stop()
		cancel()
	}
}
