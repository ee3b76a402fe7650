package caller

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
)

const (
	// checkFirstBytes is the size of a witness from which it pays to ask whether the circuit is registered, instead of
	// perhaps sending the witness twice.
	checkFirstBytes = 1 << 20
	// registerTries is how often one submission registers its circuit. Other registrations can evict the circuit
	// before its job is accepted.
	registerTries = 3
)

// SubmitCircuit combines NewCircuitJob and Submit for a stored job. It refuses an attached job, which makes no
// progress unless its caller runs CircuitJob.Wait.
func (c *Caller) SubmitCircuit(ctx context.Context, r CircuitRequest) (*rppv1.SubmitResponse, error) {
	job, err := c.NewCircuitJob(r)
	if err != nil {
		return nil, err
	}
	if job.Attached() {
		err := fault.New(fault.CodeField, "the traces of this job are attached, so its caller must wait for the proof")
		err.Remedy = "use a call that waits, such as ProveCircuit"
		return nil, err
	}
	return job.Submit(ctx)
}

// submitRegistering submits the job, and registers its circuit whenever the cluster does not have it.
func (j *CircuitJob) submitRegistering(ctx context.Context) (*rppv1.SubmitResponse, error) {
	if err := j.Register(ctx); err != nil {
		return nil, err
	}
	missing := false
	if !j.valuesSent && !j.Attached() && j.size >= checkFirstBytes {
		// After any other error, Submit decides.
		_, err := j.registration(ctx)
		missing = fault.Is(err, fault.CodeNoCircuit)
	}
	for try := 0; ; try++ {
		if missing {
			if err := j.register(ctx); err != nil {
				return nil, err
			}
		}
		resp, err := j.call(ctx)
		if missing = fault.Is(err, fault.CodeNoCircuit); !missing || try == registerTries {
			return resp, err
		}
	}
}

// checkFloors refuses a job that the cluster would refuse for its security, so that its circuit is not registered in vain.
func (j *CircuitJob) checkFloors(ctx context.Context) error {
	resp, err := j.caller.Circuits.List(ctx, &rppv1.ListCircuitsRequest{Tenant: j.submission.Tenant})
	if err != nil || !resp.Settings.GetEnabled() {
		return nil // The registration reports the cause.
	}
	if refusal := jobspec.CheckFloors(&j.soundness, resp.Settings.FloorConjecturedBits, resp.Settings.FloorProvenBits); refusal != nil {
		return refusal
	}
	return nil
}

// call sends the submission, with the witness unless that is attached.
func (j *CircuitJob) call(ctx context.Context) (*rppv1.SubmitResponse, error) {
	if j.Attached() {
		j.announce("submitting the job")
		return j.caller.submit(ctx, j.submission, j.request.Urgency)
	}
	j.announce("submitting the job with its traces")
	return j.caller.submit(ctx, j.submission, j.request.Urgency, j.pieces...)
}

// FetchCircuitProof is like FetchProofOf for a job of the given circuit. It does not need the cluster's copy of the
// definition.
func (c *Caller) FetchCircuitProof(ctx context.Context, circuit *Circuit, id []byte, job *rppv1.Job) ([]byte, error) {
	if err := SameJob(id, job); err != nil {
		return nil, err
	}
	asked, err := jobspec.Registered(job)
	if err != nil {
		return nil, err
	}
	if asked.Fingerprint != circuit.fingerprint {
		return nil, fault.New(fault.CodeProofRejected, "job %x is for circuit %x, not for circuit %x", id, asked.Fingerprint, circuit.fingerprint)
	}
	file, err := c.FetchFile(ctx, id, job.ProofDigest)
	if err != nil {
		return nil, err
	}
	if err := circuit.decoded.Verify(asked, file); err != nil {
		return nil, fault.New(fault.CodeProofRejected, "job %x was released with a file that is not a valid proof of the job: %w", id, err)
	}
	return file, nil
}

// fetchRegistered fetches the proof of a job whose definition the caller does not have.
func (c *Caller) fetchRegistered(ctx context.Context, job *rppv1.Job) ([]byte, error) {
	resp, err := c.Circuits.Get(ctx, &rppv1.GetCircuitRequest{
		Tenant: job.Spec.Tenant, Fingerprint: job.Spec.KeyFingerprint, WithBody: true,
	})
	if err != nil {
		return nil, err
	}
	circuit, err := openCircuit(resp.Body)
	if err != nil {
		return nil, err
	}
	return c.FetchCircuitProof(ctx, circuit, job.Id, job)
}
