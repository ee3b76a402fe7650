package caller

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
)

// SubmitBundle submits witnesses as one chain, each in the same way as Submit, and returns the IDs of their jobs.
// Each child's number is appended to the request's idempotency key, and all children have the same deadline. A
// *bundle.ChildError names the child that was refused. The jobs before that child continue, but their IDs may not
// have been checked yet. If the context ends, all accepted jobs are returned.
func (c *Caller) SubmitBundle(ctx context.Context, like *rppv1.SubmitRequest, witnesses [][]byte, accepted func(count int, existing bool)) (ids [][]byte, err error) {
	if n := len(witnesses); n < 1 || n > bundle.MaxChildren {
		return nil, fault.New(fault.CodeField, "the bundle has %d children, but must have 1 to %d", n, bundle.MaxChildren)
	}
	req, urgency := proto.CloneOf(like), urgencyOf(like)
	var jobs []*rppv1.Job
	for i, w := range witnesses {
		if req.Witness, req.More = w, i+1 < len(witnesses); like.IdempotencyKey != "" {
			req.IdempotencyKey = fmt.Sprintf("%s/%03d", like.IdempotencyKey, i+1)
		}
		resp, err := c.submit(ctx, req, urgency)
		if err != nil {
			return ids, &bundle.ChildError{Child: i + 1, Err: err}
		}
		jobs, ids, req.Follows = append(jobs, resp.Job), append(ids, resp.Job.Id), resp.Job.Id
		accepted(len(ids), resp.Existing)
	}
	// The checks come last, so that they run while the cluster is already proving.
	for i, job := range jobs {
		req.Witness = witnesses[i]
		if err := c.checkJob(ctx, req, job); err != nil {
			if ctx.Err() == nil {
				ids = ids[:i]
			}
			return ids, &bundle.ChildError{Child: i + 1, Err: err}
		}
	}
	return ids, nil
}

// FetchBundle returns the bundle file for jobs that form one chain. It verifies every proof locally and checks
// every link. The function released waits for a job, and returns an error if the job has no proof.
func (c *Caller) FetchBundle(ctx context.Context, ids [][]byte, released func(child int, id [32]byte) (*rppv1.Job, error)) ([]byte, error) {
	files := make([][]byte, len(ids))
	for i, id := range ids {
		job, err := released(i+1, [32]byte(id))
		if err == nil {
			files[i], err = c.FetchProofOf(ctx, id, job, 0)
		}
		if err != nil {
			return nil, &bundle.ChildError{Child: i + 1, Err: err}
		}
	}
	file, err := bundle.Encode(files)
	if err == nil {
		_, err = bundle.Verify(file, func(*container.File) error { return nil }) // FetchProofOf has verified each proof
	}
	if err != nil {
		return nil, err
	}
	return file, nil
}
