package webconsole

import (
	"context"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/jobs"
	"rpp-node/prover/circuit"
	"rpp-node/prover/definition/spec"
)

// submit takes the family from the witness file if the request names none. The cluster then says
// what is wrong with the rest of the file.
func (v *viewer) submit(ctx context.Context, req *rppv1.SubmitRequest) (*rppv1.SubmitResponse, error) {
	if m := req; m.Family == "" && len(m.CircuitFingerprint) == 0 {
		f, err := circuit.FamilyOf(m.Witness)
		if err != nil {
			return nil, fault.New(fault.CodeWitness, "%w; choose a family to see which format it expects", err)
		}
		m.Family = f.Name
	}
	return v.Jobs.Submit(ctx, req)
}

func (v *viewer) job(ctx context.Context, req *rppv1.GetRequest) (*rppv1.GetResponse, error) {
	return jobs.Get(ctx, v.Caller, req)
}

// proof is checked here, as by every client: a superseded circuit version is refused, and an aggregate's leaves are not checked.
func (v *viewer) proof(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Download, error) {
	resp, err := v.Jobs.Get(ctx, req)
	if err != nil {
		return nil, err
	}
	file, err := v.FetchProofOf(ctx, req.Id, resp.Job, 0)
	if err != nil {
		return nil, err
	}
	v.ConfirmFetched(ctx, req.Id) // The console cannot learn whether the browser saves the file.
	return &consolev1.Download{Data: file}, nil
}

func (v *viewer) trace(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Download, error) {
	resp, err := v.job(ctx, &rppv1.GetRequest{Id: req.Id, Timeline: true})
	if err != nil {
		return nil, err
	} else if resp.Timeline == nil {
		return nil, fault.New(fault.CodeNotFound, "the timeline is unknown: %s", resp.Job.GetWorkersUnknown())
	}
	file, err := jobs.ChromeTrace(resp.Timeline)
	return &consolev1.Download{Data: file}, err
}

func (v *viewer) statement(ctx context.Context, req *rppv1.GetRequest) (*consolev1.Statement, error) {
	req.PublicValues = true
	resp, err := v.Jobs.Get(ctx, req)
	if err != nil {
		return nil, err
	}
	return v.statementOf(resp.GetJob())
}

// statementOf describes what a job's proof states. A job without a proof has only a request, and no security.
func (v *viewer) statementOf(j *rppv1.Job) (*consolev1.Statement, error) {
	s, err := v.provedStatement(j)
	if err == nil && j.GetState() != rppv1.JobState_JOB_STATE_RELEASED {
		s.Values[0].Name, s.ProvenBits = "To be proved", 0
	}
	return s, err
}

// provedStatement describes a job as if it had its proof. The first value is a summary.
func (v *viewer) provedStatement(j *rppv1.Job) (*consolev1.Statement, error) {
	s := j.GetSpec()
	switch s.GetFamily() {
	case spec.Registered:
		return &consolev1.Statement{Values: formatRegistered(s), ProvenBits: j.ProvenBits}, nil
	case spec.Aggregate:
		return &consolev1.Statement{Values: formatNode(s), ProvenBits: j.ProvenBits}, nil
	}
	cost, err := v.costs.Cost(&spec.Spec{Family: s.GetFamily(), Variant: s.GetVariant(), Profile: s.GetProfile(), Hash: s.GetHash()}, 1)
	if err != nil {
		return nil, err
	}
	values, err := formatPublics(s)
	return &consolev1.Statement{Values: values, ProvenBits: cost.Bits}, err
}
