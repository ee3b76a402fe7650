package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Cancel withdraws all of the tenant's requests for a job, including equal requests with other keys.
// The job ends, unless another tenant has requested the same proof.
func (c *Client) Cancel(ctx context.Context, id ID) error {
	_, err := c.caller.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: id[:]})
	return err
}

// CancelAggregation ends an aggregation, but not its inputs.
func (c *Client) CancelAggregation(ctx context.Context, id ID) error {
	_, err := c.caller.Aggregates.Cancel(ctx, &rppv1.CancelAggregationRequest{Id: id[:]})
	return err
}

// Interrupted is the error of Prove, ProveCircuit, ProveBundle and Aggregate if the context ends after the submission.
// Unless Cancelled is set, the work may continue: repeat the call to get its result, or cancel it.
type Interrupted struct {
	// IDs has the job, the jobs of a bundle, or the aggregation.
	IDs []ID
	// Cancelled says that the call has cancelled its job, because nobody could have collected the proof.
	Cancelled bool
	Err       error
}

func (e *Interrupted) Error() string {
	if e.Cancelled {
		return fmt.Sprintf("cancelled %.16s: %v", e.IDs, e.Err)
	}
	return fmt.Sprintf("stopped waiting for %.16s, which the cluster may still be proving: %v", e.IDs, e.Err)
}

// Unwrap returns the error with which the call has ended.
func (e *Interrupted) Unwrap() error { return e.Err }

// nameIfInterrupted adds the IDs to the error of a call whose context has ended.
func nameIfInterrupted(ctx context.Context, err error, ids ...ID) error {
	if err == nil || len(ids) == 0 {
		return err
	}
	// A node gets the deadline too, and may end the call just before the context ends.
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < deadlineLead {
		<-ctx.Done()
	}
	if ctx.Err() == nil {
		return err
	}
	if !errors.Is(err, ctx.Err()) {
		err = fmt.Errorf("%w: %w", ctx.Err(), err)
	}
	return &Interrupted{IDs: ids, Err: err}
}

// deadlineLead is how much earlier than its context a call may end because of that context's deadline.
const deadlineLead = 50 * time.Millisecond
