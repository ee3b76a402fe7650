package jobs

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/spec"
)

// GetBundle checks that the given jobs form a chain, and returns them with their combined state and the values at
// both ends of the chain.
func (js *Service) GetBundle(ctx context.Context, caller api.Caller, req *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error) {
	if err := js.Commit.CatchUp(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.GetBundleResponse{State: rppv1.JobState_JOB_STATE_RELEASED}
	var stated []bundle.Statement
	for _, id := range req.Ids {
		job, s, err := js.jobStatement(id)
		if err != nil {
			return nil, err
		}
		stated, resp.Children = append(stated, s), append(resp.Children, js.messageFor(ctx, job, caller.Tenant))
		state := job.ViewFor(caller.Tenant).State
		if open := resp.State == rppv1.JobState_JOB_STATE_RELEASED || !api.Final(resp.State); open && state != fsm.Released {
			resp.State = rppv1.JobState(state)
		}
	}
	span, err := bundle.Check(stated)
	if err != nil {
		return nil, fault.New(fault.CodeLink, "%w", err)
	}
	resp.Before, resp.After = span.Before.AppendCanonical(nil), span.After.AppendCanonical(nil)
	return resp, nil
}

// follows returns an error if next does not start where job id ends. An empty id is not checked.
func (js *Service) follows(id []byte, next *spec.Spec) error {
	if len(id) == 0 {
		return nil
	}
	_, before, err := js.jobStatement(id)
	if err != nil {
		return err
	}
	if err := bundle.Follows(before, statementOf(next)); err != nil {
		return fault.New(fault.CodeLink, "the job cannot follow job %x: %w", id, err)
	}
	return nil
}

func (js *Service) jobStatement(id []byte) (job *fsm.Job, s bundle.Statement, err error) {
	if js.Machine.View(func(s *fsm.State) { job, _ = s.Job(fsm.JobID(id)) }); job == nil {
		return nil, s, fault.New(fault.CodeNoJob, "job %x not found", id)
	}
	if kind := jobspec.KindOfJob(&job.Statement); !kind.Bundleable {
		return nil, s, fault.New(fault.CodeField, "job %x is %s, so it cannot be part of a bundle", id, kind.Description)
	}
	asked, err := spec.Decode(job.Spec)
	if err != nil {
		return nil, s, err
	}
	return job, statementOf(asked), nil
}

func statementOf(s *spec.Spec) bundle.Statement {
	return bundle.Statement{Family: s.Family, Variant: s.Variant, ChainID: s.ChainID, Publics: s.Publics}
}
