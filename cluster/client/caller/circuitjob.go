package caller

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/mapped"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/usercircuit/registered"
)

// Delivery says how the traces of a job reach its worker.
type Delivery int

const (
	// Automatic attaches the traces if the circuit hides or they are too large to be stored, and stores them otherwise.
	Automatic Delivery = iota
	// Stored traces are kept by the voters, so the job survives its caller. The limit is 64 MiB.
	Stored
	// Attached traces stay with the caller, which sends them to each worker that is given the job.
	Attached
)

// CircuitRequest describes a proof of a user's own circuit.
type CircuitRequest struct {
	Circuit *Circuit
	// Statement and Traces are the contents of the two files. They are only read, so they may be mappings. They must
	// not change while the job uses them. A mapped traces file that shrinks gives an error.
	Statement, Traces []byte
	Name              string // the circuit's label, if this request has to register it
	Tenant            string // empty means the caller's own
	IdempotencyKey    string // optional
	Delivery          Delivery
	Urgency           Urgency
	// AcceptWeaknesses has the names of the weaknesses that may leak the witness.
	AcceptWeaknesses []string
	// Seed is the secret from which a hiding proof's masks are derived. If it is nil, a new seed is drawn.
	Seed *[mask.SeedBytes]byte
	// Progress, if it is not nil, is called while attached traces are sent.
	Progress func(Feeding)
	// Activity, if it is not nil, gets a phrase for the user when Submit begins a step that may take long.
	Activity func(string)
	// Uploading, if it is not nil, is called while large preprocessed values are sent.
	Uploading Uploading
}

// Feeding says how far the traces have been sent to a worker.
type Feeding struct {
	Worker      string
	Sent, Total int64 // bytes before compression
}

// CircuitJob is a job of a user's own circuit, as its caller sees it.
type CircuitJob struct {
	caller     *Caller
	request    CircuitRequest
	spec       *spec.Spec
	soundness  soundness.Report
	submission *rppv1.SubmitRequest // without the witness
	pieces     [][]byte             // the witness
	size       int64
	valuesSent bool // Register has succeeded

	submitted atomic.Bool               // the cluster has the job, or may have it
	fed       atomic.Bool               // a worker has received the traces, and no other lease has asked for them since
	earlier   atomic.Pointer[spec.Spec] // the job that this request follows instead of its own; see resume
}

// NewCircuitJob checks a request and computes its job's ID, without calling the cluster. The ID covers the definition,
// the statement and the traces, so FetchCircuitProof can accept no other proof. The traces are not copied, so a
// stored job needs them until Submit has returned.
func (c *Caller) NewCircuitJob(r CircuitRequest) (j *CircuitJob, err error) {
	lost := mapped.Read(func() { j, err = c.newCircuitJob(r) })
	return j, cmp.Or(lost, err)
}

func (c *Caller) newCircuitJob(r CircuitRequest) (*CircuitJob, error) {
	tenant, s := cmp.Or(r.Tenant, c.Identity.Tenant), r.Circuit.decoded
	if tenant == "" && identity.ScopeOf(c.Identity.Role, identity.JobSubmit) == identity.None { // No tenant would help.
		return nil, identity.Allow(c.Identity, identity.JobSubmit, tenant)
	}
	if tenant == "" {
		return nil, fault.New(fault.CodeField, "tenant: required, because the caller does not belong to a tenant")
	}
	if s.Scheme().Hides() && r.Seed == nil {
		r.Seed = new([mask.SeedBytes]byte)
		if _, err := io.ReadFull(c.rand, r.Seed[:]); err != nil {
			return nil, fmt.Errorf("drawing the seed of the masks: %w", err)
		}
	}
	pieces, err := s.WitnessPieces(r.Statement, r.Traces, r.Seed)
	if err != nil {
		return nil, jobspec.CircuitError(err)
	}
	var size int64
	for _, piece := range pieces {
		size += int64(len(piece))
	}
	req := &rppv1.SubmitRequest{CircuitFingerprint: r.Circuit.fingerprint[:], Tenant: tenant, IdempotencyKey: r.IdempotencyKey}
	req.AcceptWeaknesses, req.StoreHidingTraces = r.AcceptWeaknesses, r.Delivery == Stored
	j := &CircuitJob{caller: c, request: r, submission: req, pieces: pieces, size: size}
	large := size > registered.MaxWitnessBytes
	attached := r.Delivery == Attached || r.Delivery == Automatic && (large || s.Scheme().Hides())
	if large && !attached {
		err := fault.New(fault.CodeTooBig, "the statement and the traces have %d bytes, but a cluster stores at most %d", size, registered.MaxWitnessBytes)
		err.Remedy = "attach the traces instead of storing them"
		return nil, err
	}
	digest, err := digestOf(pieces)
	if err != nil {
		return nil, err
	}
	if attached {
		req.Statement, req.WitnessDigest = r.Statement, digest[:]
	}
	if err := j.prepare(digest, attached); err != nil {
		return nil, err
	}
	return j, nil
}

// prepare computes the job's spec, and makes the checks that need no traces.
func (j *CircuitJob) prepare(witnessDigest [32]byte, attached bool) error {
	s := j.request.Circuit.decoded
	prepare := s.PrepareStored
	if attached {
		prepare = s.PrepareAttached
	}
	asked, prepared, err := prepare(j.submission.Tenant, j.request.Statement, witnessDigest)
	if err != nil {
		return jobspec.CircuitError(err)
	}
	j.spec = asked
	j.soundness = prepared.Soundness
	return jobspec.CheckLeaks(s, asked.LogHeights, j.request.AcceptWeaknesses)
}

// announce passes a step on to the request's Activity.
func (j *CircuitJob) announce(activity string) {
	if j.request.Activity != nil {
		j.request.Activity(activity)
	}
}

// ID returns the job's ID. For a hiding request with an idempotency key, Submit and Wait may change it.
func (j *CircuitJob) ID() [32]byte { return cmp.Or(j.earlier.Load(), j.spec).ID() }

func (j *CircuitJob) hides() bool { return j.request.Circuit.decoded.Scheme().Hides() }

// Attached reports whether the job needs its caller, and the request's traces and seed, until Wait has returned.
func (j *CircuitJob) Attached() bool { return j.spec.Attached }

// Submit submits the job, and registers its circuit if the cluster does not have it. It refuses an answer with
// another ID. The exception is a hiding request whose idempotency key names an earlier job of the same circuit and
// statement. Unless that job has ended without a proof, it becomes the job of this request.
func (j *CircuitJob) Submit(ctx context.Context) (*rppv1.SubmitResponse, error) {
	if err := j.checkRenewal(ctx); err != nil {
		return nil, err
	}
	j.earlier.Store(nil)
	resp, err := j.submitRegistering(ctx)
	for fault.Is(err, fault.CodeIdemKey) && j.hides() {
		earlier, failed := j.resume(ctx, err)
		if failed != nil {
			return nil, failed
		}
		if earlier != nil {
			return &rppv1.SubmitResponse{Job: earlier, Existing: true}, nil
		}
		resp, err = j.submitRegistering(ctx)
	}
	if err == nil || errors.Is(err, api.ErrUncertain) {
		j.submitted.Store(true)
	}
	if err != nil {
		return nil, err
	}
	if id := j.spec.ID(); !bytes.Equal(id[:], resp.Job.Id) {
		return nil, otherJob(resp.Job, "that is job %s", id)
	}
	resp.Job.Spec = jobspec.Message(j.spec)
	return resp, nil
}

// maxRevivals is how often Wait submits a job again that the cluster has given up because it missed the caller.
const maxRevivals = 3

// Wait is Watch for a submitted job. For an attached job, it also tells the leader that the caller is present, sends
// the traces to each worker that is given the job, and revives the job after an interruption of the caller. The
// function see may be nil. It never runs at the same time as the request's Progress.
func (j *CircuitJob) Wait(ctx context.Context, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	if see == nil {
		see = func(*rppv1.Job) error { return nil }
	}
	for range maxRevivals {
		job, err := j.follow(ctx, func(job *rppv1.Job) error {
			if j.canRevive(job) {
				return nil
			}
			return see(job)
		})
		if err != nil || !j.canRevive(job) {
			return job, err
		}
		if _, err := j.Submit(ctx); err != nil {
			return job, err
		}
	}
	return j.follow(ctx, see)
}

// follow watches the job to its end, and feeds it if this request has its traces.
func (j *CircuitJob) follow(ctx context.Context, see func(*rppv1.Job) error) (*rppv1.Job, error) {
	if j.Attached() && j.earlier.Load() == nil {
		return j.attend(ctx, see)
	}
	return j.caller.Watch(ctx, j.ID(), see)
}

// canRevive reports whether a job has ended only because the process with its traces was absent or has ended. Such a
// process cancels its job when it shuts down, for example in a rolling restart.
func (j *CircuitJob) canRevive(job *rppv1.Job) bool {
	givenUp := fault.Code(job.GetCode()) == fault.CodeFeedStalled || job.GetState() == rppv1.JobState_JOB_STATE_CANCELLED
	return MissedCaller(job) || j.earlier.Load() != nil && givenUp
}

// MissedCaller reports whether an attached job has failed only because its caller was absent.
func MissedCaller(job *rppv1.Job) bool {
	return job.GetState() == rppv1.JobState_JOB_STATE_FAILED && fault.Code(job.Code) == fault.CodeCallerAbsent
}
