package verify

import (
	"context"
	"errors"
	"fmt"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/internal/recording/tracing"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/telemetry"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/system/verifier"
)

// Verifier verifies proofs, at most one per core at a time.
type Verifier struct {
	Self      *self.Self
	Machine   *fsm.Machine // nil on a worker
	Catalog   *Catalog
	Telemetry *telemetry.Telemetry
	Peers     Peers
	Policy    self.Policy
	Recorder  self.Recorder
	View      *view.View

	verified verifiedSet
}

// VerifyProof verifies a proof file for a receipt, and remembers the result for CheckReleased.
func (ver *Verifier) VerifyProof(ctx context.Context, j *fsm.Job, digest fsm.Digest, file []byte) error {
	err := ver.verifyJob(ctx, j, file)
	if err == nil {
		ver.verified.add(verifiedProof{j.ID, digest})
	} else {
		ver.verified.forget(verifiedProof{j.ID, digest})
	}
	return err
}

// CheckReleased returns an error if a released file is not a valid proof of its job.
func (ver *Verifier) CheckReleased(ctx context.Context, j *fsm.Job, file []byte) error {
	p := verifiedProof{j.ID, j.Release.ProofDigest}
	if ver.verified.has(p) {
		return nil
	}
	err := ver.verifyJob(ctx, j, file)
	var rejection *majority.Rejection
	if errors.As(err, &rejection) {
		ver.Telemetry.FalseRelease(j, rejection.Code)
		ver.Recorder.RecordAs(ver.Self.Name, "proof.false", j.ID.String(), "proof", p.proof.String(), "code", rejection.Code)
		return fault.New(fault.CodeProofRejected, "job %s was released with an invalid proof: %s", j.ID, rejection.Reason)
	}
	if err == nil {
		ver.verified.add(p)
	}
	return err
}

// verifyJob verifies a proof file against a job. It returns a *majority.Rejection if the file is not a valid proof
// of that job.
func (ver *Verifier) verifyJob(ctx context.Context, j *fsm.Job, file []byte) error {
	s, err := spec.Decode(j.Spec)
	if err != nil {
		return fmt.Errorf("job %s: %w", j.ID, err)
	}
	verify, done, err := ver.Catalog.Of(j).Verifier(ctx, s)
	if err != nil {
		return err
	}
	defer done()
	began := ver.Self.Now()
	err = verify(file)
	took := ver.Self.Now().Sub(began)
	code := rejectionCode(err)
	if err != nil && code == "" {
		return err // the key or the spec is at fault, not the proof
	}
	ver.Telemetry.Tracker.Verified(j.Family, took, code)
	ver.Telemetry.Traces.Record(tracing.Span{Job: j.ID, Name: "verify", From: began, To: began.Add(took), Attributes: []string{"code", code}})
	ver.Recorder.RecordLater(ver.Self.Name, "proof.verify", j.ID.String(), "family", j.Family, "code", code)
	ver.Self.Log.Debug("verified", "target", "plonky3", "job", j.ID, "family", j.Family, "epoch", j.Epoch, "ms", took.Seconds()*1000, "code", code)
	if code != "" {
		return &majority.Rejection{Code: code, Reason: err.Error()}
	}
	return nil
}

// rejectionCode returns the stable code of a proof rejection, or "" if err is not a rejection.
func rejectionCode(err error) string {
	var r *engine.Rejection
	if !errors.As(err, &r) {
		return ""
	}
	var v *verifier.Error
	if errors.As(err, &v) {
		return string(v.Code)
	}
	return string(r.Code)
}
