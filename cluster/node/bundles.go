package node

import (
	"context"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/prover/bundle"
	"rpp-node/prover/spec"
)

// A bundle is nothing but its jobs in order. A job's name is the digest of its public values, and a
// quorum has verified its proof by them; so every voter comes to the same word about the links, and
// nothing need be stored.

func (j jobs) GetBundle(ctx context.Context, _ api.Caller, req *rppv1.GetBundleRequest) (*rppv1.GetBundleResponse, error) {
	if err := j.n.catchUp(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.GetBundleResponse{State: rppv1.JobState_JOB_STATE_RELEASED}
	var stated []bundle.Statement
	for _, id := range req.Ids {
		job, s, err := j.n.stated(id)
		if err != nil {
			return nil, err
		}
		stated, resp.Children = append(stated, s), append(resp.Children, j.n.jobMessage(ctx, job))
		if open := resp.State == rppv1.JobState_JOB_STATE_RELEASED || !api.Final(resp.State); open && job.State != fsm.Released {
			resp.State = rppv1.JobState(job.State)
		}
	}
	span, err := bundle.Check(stated)
	if err != nil {
		return nil, fault.New(fault.CodeLink, "%w", err)
	}
	resp.Before, resp.After = span.Before.AppendCanonical(nil), span.After.AppendCanonical(nil)
	return resp, nil
}

// follows refuses a spec that does not begin where a job ends, if one is named.
func (n *Node) follows(id []byte, next *spec.Spec) error {
	if len(id) == 0 {
		return nil
	}
	_, before, err := n.stated(id)
	if err != nil {
		return err
	}
	if err := bundle.Follows(before, statementOf(next)); err != nil {
		return fault.New(fault.CodeLink, "after job %x: %w", id, err)
	}
	return nil
}

func (n *Node) stated(id []byte) (job *fsm.Job, s bundle.Statement, err error) {
	if n.machine.View(func(s *fsm.State) { job, _ = s.Job(fsm.JobID(id)) }); job == nil {
		return nil, s, fault.New(fault.CodeNoJob, "no job %x", id)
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
