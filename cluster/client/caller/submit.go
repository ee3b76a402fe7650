package caller

import (
	"bytes"
	"cmp"
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/transfer/upload"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/key"
)

// Submit submits a witness and checks that the job in the answer is the job of that request. A
// job's identifier is the digest of its spec, so FetchProofOf can then accept no other proof.
func (c *Caller) Submit(ctx context.Context, req *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	resp, err := c.submit(ctx, req, urgencyOf(req))
	if err != nil {
		return nil, err
	}
	if err := c.checkJob(ctx, req, resp.Job); err != nil {
		return nil, err
	}
	if req.Profile != "" {
		c.namedProfiles.Store(req.Profile, true)
	}
	return resp, nil
}

// submit puts the urgency into a request and sends it, with the witness in pieces if there are any.
func (c *Caller) submit(ctx context.Context, req *rppv1.SubmitRequest, u Urgency, pieces ...[]byte) (*rppv1.SubmitResponse, error) {
	if err := u.Apply(req); err != nil {
		return nil, err
	}
	if len(pieces) > 0 {
		return validSubmission(upload.Call(ctx, rppv1connect.JobServiceSubmitProcedure, c.Jobs.Submit, req, pieces...))
	}
	return validSubmission(c.Jobs.Submit(ctx, req))
}

// validSubmission takes the result of a submission, and refuses an answer without a valid job.
func validSubmission(resp *rppv1.SubmitResponse, err error) (*rppv1.SubmitResponse, error) {
	if err != nil {
		return nil, err
	}
	if job := resp.GetJob(); len(job.GetId()) != len(fsm.JobID{}) || len(job.GetSpec().GetKeyFingerprint()) != len(key.Digest{}) {
		return nil, fault.New(fault.CodeInternal, "the cluster's answer does not contain a valid job")
	}
	return resp, nil
}

// checkJob computes the identifier that the request must have and compares the job's with it.
// It replaces the job's spec by the computed one.
func (c *Caller) checkJob(ctx context.Context, req *rppv1.SubmitRequest, job *rppv1.Job) error {
	p, err := family.Prepare(req.Family, req.Witness)
	if err != nil {
		return otherJob(job, "%w", err)
	}
	vk, err := c.keys.Named(req.Family, p.Variant.Name, cmp.Or(req.Profile, jobspec.DefaultProfile), cmp.Or(req.Hash, jobspec.DefaultHash), key.Digest(job.Spec.KeyFingerprint))
	if err != nil {
		return otherJob(job, "%w", err)
	}
	want, _, err := p.Spec(vk, req.ChainId)
	if err != nil {
		return otherJob(job, "%w", err)
	}
	if id := want.ID(); !bytes.Equal(id[:], job.Id) {
		return otherJob(job, "its chain, public values or witness differ")
	}
	job.Spec = jobspec.Message(want)
	jobspec.Describe(job.Spec, vk.Version)
	return nil
}

// otherJob is the error for an answer whose job is not the job of the request.
func otherJob(job *rppv1.Job, format string, args ...any) error {
	err := fault.New(fault.CodeProofRejected, "the cluster answered with job %x, which is not the job of this request: "+format, append([]any{job.Id}, args...)...)
	err.Remedy = "do not use that job's proof; submit to another voter with --api, and tell the operator"
	return err
}

// FetchProofOf is like FetchProof, but first checks that the job has the expected ID.
func (c *Caller) FetchProofOf(ctx context.Context, id []byte, job *rppv1.Job, minVersion uint32) ([]byte, error) {
	if err := SameJob(id, job); err != nil {
		return nil, err
	}
	return c.FetchProof(ctx, job, minVersion)
}

// SameJob returns an error if the job in an answer does not have the requested ID.
func SameJob(id []byte, job *rppv1.Job) error {
	if !bytes.Equal(id, job.GetId()) {
		return fault.New(fault.CodeProofRejected, "the cluster was asked for job %x and answered with job %x", id, job.GetId())
	}
	return nil
}
