package client

import (
	"context"
	"fmt"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/prover/aggregate"
)

// Input is a job that enters an aggregate: a job of a built-in family with the default profile and hash, the Root
// of an unsealed aggregation, or an import. The job does not have to be finished.
type Input struct {
	Job ID
	// Loose means that the proof does not have to begin where the previous proof of its family ends.
	Loose bool
}

// AggregateRequest describes one proof that the proofs of some jobs are valid.
type AggregateRequest struct {
	// Inputs are from 1 to 1,024 jobs of the client's tenant, in order.
	Inputs []Input
	// History is an optional name. The history's head becomes the first input, and the result becomes its head.
	// The first request creates the history. While one request appends to a history, other requests for that
	// history are refused with fault.CodeHistoryBusy.
	History string
	// Seal is empty, or names the hash of a last step that halves the size: "poseidon2" or "keccak". A sealed
	// aggregate cannot be an input, so a request cannot have both a history and a seal.
	Seal string
	// Expect is an optional condition on the head of the history. If it does not hold, nothing is appended, and
	// the error has the code fault.CodeHistoryHead.
	Expect *ExpectedHead
	// KeepItems, which a request with a History must have, receives the items file when the cluster has accepted the request, with a file
	// name that no other items file has. The cluster does not keep items, and a reader needs the files of all appends
	// to verify a history. If KeepItems fails, the aggregation continues; repeat the request.
	KeepItems func(name string, items []byte) error `json:"-"`
}

// ExpectedHead describes the head that an append must extend. The zero value requires a new history.
type ExpectedHead struct {
	// Exists requires that the history has a head.
	Exists bool
	// Job, unless it is zero, must be the head: the Root of the previous append. It implies Exists.
	Job ID
}

func (e *ExpectedHead) message() *rppv1.ExpectedHead {
	switch {
	case e == nil:
		return nil
	case e.Job == ID{}:
		return &rppv1.ExpectedHead{Exists: e.Exists}
	}
	return &rppv1.ExpectedHead{Exists: true, Job: e.Job[:]}
}

// Aggregation identifies a submitted AggregateRequest. A program can store it, and fetch the result after a restart.
type Aggregation struct {
	ID ID
	// Root is the job whose proof is the result. It can be an input once the aggregation has been released.
	Root ID
	// PreviousHead is the job that an append extends. It is zero if the aggregation creates its history, or has none.
	PreviousHead ID
}

// SubmitAggregation submits an aggregation, and does not wait for its inputs. Once it succeeds, the aggregation
// survives the loss of any minority of the voters. It checks that Root follows from this exact request. Repeating a
// request returns the same aggregation, restarts it if it has failed, and does not append to a history twice.
// If that aggregation is released and can no longer be checked, because an input has expired or an upgrade has changed
// the set, the error has the code fault.CodeFinal. The append has then taken place.
func (c *Client) SubmitAggregation(ctx context.Context, r AggregateRequest) (Aggregation, error) {
	if r.History != "" && r.KeepItems == nil {
		err := fault.New(fault.CodeField, "KeepItems: the request appends to a history, which nobody could verify without the items of this step")
		err.Remedy = "set KeepItems to a function that stores each items file"
		return Aggregation{}, err
	}
	req := &rppv1.SubmitAggregationRequest{History: r.History, Seal: r.Seal}
	for _, in := range r.Inputs {
		req.Inputs = append(req.Inputs, &rppv1.AggregationInput{Job: in.Job[:], Loose: in.Loose})
	}
	jobspec.ExpectHead(req, r.Expect.message())
	a, err := c.caller.SubmitAggregation(ctx, req)
	if err != nil {
		return Aggregation{}, err
	}
	accepted := Aggregation{ID: ID(a.Aggregation.Id), Root: ID(a.Aggregation.Root)}
	copy(accepted.PreviousHead[:], a.PreviousHead)
	if r.KeepItems == nil {
		return accepted, nil
	}
	items, err := aggregate.EncodeJobItems(a.Inputs)
	if err == nil {
		err = r.KeepItems(aggregate.ItemsFileName(items), items)
	}
	if err != nil {
		err = fmt.Errorf("aggregation %x continues, but its items were not kept; repeat the request: %w", a.Aggregation.Id, err)
	}
	return accepted, err
}

// WatchAggregation calls see when the aggregation has changed, and returns the aggregation when it has ended:
// released, failed or cancelled. The function see may be nil. If it returns an error, WatchAggregation stops.
func (c *Client) WatchAggregation(ctx context.Context, id ID, see func(*rppv1.Aggregation) error) (*rppv1.Aggregation, error) {
	if see == nil {
		see = func(*rppv1.Aggregation) error { return nil }
	}
	return c.caller.WatchAggregation(ctx, id[:], see)
}

// FetchAggregate waits until the aggregation has ended, then downloads and returns its aggregate file. It checks that
// the file proves the job Root, but checks no leaves: pass it to proof.VerifyAggregate with the files of
// AggregateRequest.KeepItems.
// If the aggregation ended without a result, the error is an [*Unaggregated].
func (c *Client) FetchAggregate(ctx context.Context, a Aggregation) ([]byte, error) {
	ended, err := c.WatchAggregation(ctx, a.ID, nil)
	if err != nil {
		return nil, err
	}
	if ended.State != rppv1.JobState_JOB_STATE_RELEASED {
		return nil, &Unaggregated{ended}
	}
	file, err := c.caller.FetchAggregate(ctx, a.Root[:])
	return c.deliver(ctx, file, err, a.Root[:])
}

// Aggregate submits an aggregation, waits for it and returns its aggregate file. It combines SubmitAggregation and
// FetchAggregate, so it checks no leaves. The function proof.VerifyAggregate verifies the file with its items.
func (c *Client) Aggregate(ctx context.Context, r AggregateRequest) ([]byte, error) {
	a, err := c.SubmitAggregation(ctx, r)
	if err != nil {
		return nil, err
	}
	file, err := c.FetchAggregate(ctx, a)
	return file, nameIfInterrupted(ctx, err, a.ID)
}

// Import turns an unsealed aggregate file that was made elsewhere into a job, which can be an Input at once.
func (c *Client) Import(ctx context.Context, aggregateFile []byte) (ID, error) {
	job, err := c.caller.ImportAggregate(ctx, "", aggregateFile)
	if err != nil {
		return ID{}, err
	}
	return ID(job.Id), nil
}

// FetchHistory downloads the head of a history. It also returns the head's job, which can be the input of a seal.
// It checks the root's proof but no leaves, and the cluster says which job is the head. Before you rely on the file,
// pass it to proof.VerifyAggregate with the files of AggregateRequest.KeepItems, and check where its chains start and end.
func (c *Client) FetchHistory(ctx context.Context, name string) (file []byte, head ID, err error) {
	h, err := c.caller.HistoryWithHead(ctx, "", name)
	if err != nil {
		return nil, ID{}, err
	}
	if file, err = c.caller.FetchAggregate(ctx, h.Head.Id); err != nil {
		return nil, ID{}, err
	}
	c.caller.ConfirmFetched(ctx, h.Head.Id)
	return file, ID(h.Head.Id), nil
}

// Unaggregated is the error for an aggregation that failed or was cancelled.
type Unaggregated struct{ Aggregation *rppv1.Aggregation }

func (u *Unaggregated) Error() string {
	a := u.Aggregation
	if a.State == rppv1.JobState_JOB_STATE_CANCELLED {
		return fmt.Sprintf("aggregation %.8x was cancelled", a.Id)
	}
	return fmt.Sprintf("aggregation %.8x has no result: %s: %s", a.Id, a.Code, a.Reason)
}
