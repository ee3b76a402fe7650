package caller

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/spec"
)

const (
	// The pause between two questions about an aggregation doubles within these bounds while nothing changes.
	leastAggregationPause, mostAggregationPause = 50 * time.Millisecond, 500 * time.Millisecond
	// queryTimeout bounds one such question, so that the next question can go to another node.
	queryTimeout = 10 * time.Second
)

// Aggregation is an aggregation that the cluster has accepted, and whose root the caller has computed too.
type Aggregation struct {
	*rppv1.SubmitAggregationResponse
	// Inputs are those of the request. The previous head of a history stands before them.
	Inputs []aggregate.JobInput
	// PreviousHead is the job that an append extends. It is nil if the aggregation creates its history, or has none.
	PreviousHead []byte
}

// SubmitAggregation submits an aggregation, and checks that its root is the job that follows from the specs of
// the requested inputs. The ID of that job is a digest of the whole tree, so FetchAggregate can then accept no
// other aggregate. Only the previous head of a history is the cluster's choice, unless the request names it.
func (c *Caller) SubmitAggregation(ctx context.Context, req *rppv1.SubmitAggregationRequest) (*Aggregation, error) {
	expected, jobs := jobspec.SplitInputs(req)
	resp, err := c.Aggregates.Submit(ctx, req)
	if err != nil {
		return nil, err
	}
	a := resp.GetAggregation()
	if len(a.GetId()) != len(spec.ID{}) {
		return nil, fault.New(fault.CodeInternal, "the cluster's answer does not contain a valid aggregation")
	}
	set := aggregate.SetOf(c.Membership.ChainID)
	if own := set.ID(); !bytes.Equal(own[:], a.Set) {
		if a.State == rppv1.JobState_JOB_STATE_RELEASED {
			return nil, releasedEarlier(a, "it belongs to the set of another software version")
		}
		err := fault.New(fault.CodeAggregateSet, "aggregation %x is accepted and continues, but this software version cannot check it: its set is %x instead of %x", a.Id, a.Set, own)
		err.Remedy = "repeat the request with the software version that the cluster runs"
		return nil, err
	}
	got, err := c.Aggregates.Get(ctx, &rppv1.GetAggregationRequest{Id: a.Id, Specs: true})
	if err != nil {
		return nil, err
	}
	inputs, err := inputsOf(req.History, jobs, a, got.Tree)
	if err != nil {
		return nil, err
	}
	plan, err := set.PlanJobs(inputs, req.Seal)
	if err != nil {
		return nil, otherAggregation(a, "%v", err)
	}
	if !bytes.Equal(plan.Root[:], a.Root) {
		return nil, otherAggregation(a, "its root is job %x instead of job %s", a.Root, plan.Root)
	}
	accepted := &Aggregation{SubmitAggregationResponse: resp, Inputs: inputs}
	if len(inputs) > len(jobs) {
		accepted.PreviousHead = got.Tree[0].Job
	}
	if err := jobspec.CheckHead(expected, req.History, accepted.PreviousHead); err != nil {
		return nil, otherAggregation(a, "%s", err.Message)
	}
	return accepted, nil
}

// inputsOf reads the specs of an aggregation's inputs from its tree, and checks them against the requested job IDs.
func inputsOf(history string, jobs []*rppv1.AggregationInput, a *rppv1.Aggregation, tree []*rppv1.TreeEntry) ([]aggregate.JobInput, error) {
	wanted := jobs
	if history != "" && int(a.Inputs) == len(wanted)+1 && len(tree) > 0 {
		wanted = append([]*rppv1.AggregationInput{{Job: tree[0].Job}}, wanted...)
	}
	if int(a.Inputs) != len(wanted) || len(tree) < len(wanted) {
		return nil, otherAggregation(a, "it does not have %d inputs", len(wanted))
	}
	inputs := make([]aggregate.JobInput, len(wanted))
	for i, in := range wanted {
		encoded := tree[i].Spec
		if len(encoded) == 0 && a.State == rppv1.JobState_JOB_STATE_RELEASED { // The inputs of a live aggregation do not expire.
			return nil, releasedEarlier(a, fmt.Sprintf("its input, job %x, has expired", in.Job))
		}
		s, err := spec.Decode(encoded)
		if id := spec.IDOf(encoded); err != nil || !bytes.Equal(id[:], in.Job) {
			return nil, otherAggregation(a, "its input %d does not have the spec of job %x", i+1, in.Job)
		}
		if i < len(wanted)-len(jobs) && !jobspec.KindOf(s).Recursive {
			return nil, otherAggregation(a, "the head of its history is not an aggregate")
		}
		inputs[i] = aggregate.JobInput{Spec: s, Loose: in.Loose}
	}
	return inputs, nil
}

// releasedEarlier is the error for a repeated request whose aggregation can no longer be checked.
func releasedEarlier(a *rppv1.Aggregation, why string) error {
	err := fault.New(fault.CodeFinal, "aggregation %x was released earlier, and can no longer be compared with this request, because %s", a.Id, why)
	err.Remedy = "do not submit it again; fetch the result with 'rpp-node validator aggregations fetch' or 'histories fetch', and check what it states"
	return err
}

// otherAggregation is the error for an answer whose aggregation is not the aggregation of the request.
func otherAggregation(a *rppv1.Aggregation, format string, args ...any) error {
	err := fault.New(fault.CodeProofRejected, "the cluster answered with aggregation %x, which is not the aggregation of this request: %s", a.Id, fmt.Sprintf(format, args...))
	err.Remedy = "do not use its result; submit to another voter with --api, and tell the operator"
	return err
}

// SameAggregation returns an error if the aggregation in an answer does not have the requested ID.
func SameAggregation(id []byte, a *rppv1.Aggregation) error {
	if !bytes.Equal(id, a.GetId()) {
		return fault.New(fault.CodeProofRejected, "the cluster was asked for aggregation %x and answered with aggregation %x", id, a.GetId())
	}
	return nil
}

// WatchAggregation calls see for the present state of an aggregation and for each change that it notices, and
// returns the aggregation when it has ended. It waits while the cluster is unavailable or overloaded. It ends early
// with the context, or with the error of see.
func (c *Caller) WatchAggregation(ctx context.Context, id []byte, see func(*rppv1.Aggregation) error) (*rppv1.Aggregation, error) {
	var last *rppv1.Aggregation
	for pause := leastAggregationPause; ; pause = min(2*pause, mostAggregationPause) {
		asking := api.WithStallLimit(ctx, api.StallLimit{After: queryTimeout})
		resp, err := c.Aggregates.Get(asking, &rppv1.GetAggregationRequest{Id: id})
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case err != nil:
			if fault.Of(err).Kind != fault.Unavailable && !fault.Is(err, fault.CodeOverload) {
				return nil, err
			}
		case last == nil || !proto.Equal(last, resp.Aggregation):
			if err := SameAggregation(id, resp.Aggregation); err != nil {
				return nil, err
			}
			last, pause = resp.Aggregation, leastAggregationPause
			if err := see(last); err != nil || api.Final(last.State) {
				return last, err
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// FetchAggregate downloads the file of the released job root, which is the result of an aggregation or the head of a
// history. It checks the root's proof but no leaves, for which [aggregate.Verified.AllLeaves] needs the items.
// Unlike FetchProof, it refuses a node that covers only a part of a block.
func (c *Caller) FetchAggregate(ctx context.Context, root []byte) ([]byte, error) {
	resp, err := c.Jobs.Get(ctx, &rppv1.GetRequest{Id: root})
	if err != nil {
		return nil, err
	}
	job := resp.Job
	if err := SameJob(root, job); err != nil {
		return nil, err
	}
	file, stated, err := c.fetchNode(ctx, job)
	if err != nil {
		return nil, err
	}
	if err := stated.CheckComplete(); err != nil {
		return nil, fault.New(fault.CodeProofRejected, "job %x is not a whole aggregate: %w", root, err)
	}
	return file, nil
}

// fetchNode downloads the file of a node, and checks its proof against the node's spec.
func (c *Caller) fetchNode(ctx context.Context, job *rppv1.Job) ([]byte, *aggregate.Verified, error) {
	asked, err := jobspec.Spec(job)
	if err != nil {
		return nil, nil, err
	}
	if !jobspec.KindOf(asked).Recursive || asked.ChainID != c.Membership.ChainID {
		return nil, nil, fault.New(fault.CodeProofRejected, "job %x is not a node of an aggregation on chain %d", job.Id, c.Membership.ChainID)
	}
	file, err := c.FetchFile(ctx, job.Id, job.ProofDigest)
	if err != nil {
		return nil, nil, err
	}
	stated, err := aggregate.SetOf(asked.ChainID).VerifyJob(asked, file)
	if err != nil {
		return nil, nil, fault.New(fault.CodeProofRejected, "job %x was released with a file that is not a valid proof of the job: %w", job.Id, err)
	}
	return file, stated, nil
}

// ImportAggregate checks the proof of an unsealed aggregate file, and submits it as a job that can be an input of an
// aggregation. An empty tenant means the caller's own.
func (c *Caller) ImportAggregate(ctx context.Context, tenant string, file []byte) (*rppv1.Job, error) {
	want, err := aggregate.SetOf(c.Membership.ChainID).ImportSpec(file)
	if err != nil {
		return nil, err
	}
	resp, err := c.Aggregates.Import(ctx, &rppv1.ImportAggregateRequest{Tenant: tenant, AggregateFile: file})
	if err != nil {
		return nil, err
	}
	id := want.ID()
	if err := SameJob(id[:], resp.Job); err != nil {
		return nil, err
	}
	return resp.Job, nil
}

// HistoryWithHead returns a history, or an error if its first aggregation has not been released yet. An empty tenant
// means the caller's own.
func (c *Caller) HistoryWithHead(ctx context.Context, tenant, name string) (*rppv1.AggregateHistory, error) {
	resp, err := c.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Tenant: tenant, Name: name})
	if err != nil {
		return nil, err
	}
	if resp.GetHistory().GetHead() == nil {
		return nil, fault.New(fault.CodeHistoryBusy, "history %q has no head yet, because its first aggregation has not been released", name)
	}
	return resp.History, nil
}
