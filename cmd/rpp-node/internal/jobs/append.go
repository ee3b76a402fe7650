package jobs

import (
	"context"
	"encoding/hex"
	"fmt"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/platform/plaintext"
)

// headFlags make an append conditional on the head of its history.
type headFlags struct {
	ExpectHead *string `name:"expect-head" help:"With --history: append only if the head is this job (all 64 hexadecimal digits, or at least the first 8). The value any requires that the history exists, and none requires that it is new. Default: no condition." placeholder:"JOB|any|none"`
}

// expectedHead returns the cleaned value of the flag, which is empty if there is no condition.
func (f *headFlags) expectedHead(line *kong.Context, history string) (string, error) {
	if f.ExpectHead == nil || history == "" {
		return "", cli.RefuseFlags(line, "this flag needs --history", "expect-head")
	}
	typed := cli.CleanID(*f.ExpectHead)
	if typed != "any" && typed != "none" && !cli.BeginsID(typed) {
		return "", exit.UsageError(fmt.Errorf("--expect-head: %s: expected any, none, or all %d hexadecimal digits of a job ID, or at least the first %d",
			plaintext.Quote(typed), cli.IDDigits, cli.IDDigitsLeast))
	}
	return typed, nil
}

// expectHead makes the append of a request depend on a result of expectedHead.
func (r *aggregationRun) expectHead(ctx context.Context, req *rppv1.SubmitAggregationRequest, typed string) (err error) {
	switch {
	case typed == "":
		return nil
	case typed == "any" || typed == "none":
		r.head = &rppv1.ExpectedHead{Exists: typed == "any"}
		return nil
	case len(typed) == cli.IDDigits:
		r.head = &rppv1.ExpectedHead{Exists: true}
		r.head.Job, err = hex.DecodeString(typed)
		return err
	}
	resp, err := r.to.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Tenant: req.Tenant, Name: req.History})
	if err != nil {
		return err
	}
	noteCompleted(r.env.Err, typed)
	r.head = &rppv1.ExpectedHead{Exists: true}
	r.head.Job, err = completeHead(typed, resp.History)
	return err
}

// completeHead returns the present or earlier head of a history that starts with the digits.
func completeHead(digits string, h *rppv1.AggregateHistory) ([]byte, error) {
	heads := [][]byte{h.GetHead().GetId()}
	for _, head := range h.GetHeads() {
		heads = append(heads, head.Job)
	}
	return cli.CompleteID("head", digits, heads, fault.CodeHistoryHead)
}

// appendResult says what an aggregation does to its history.
type appendResult struct {
	Name         string `json:"name"`
	Created      bool   `json:"created"`
	PreviousHead string `json:"previous_head"`
	// Repeated says that an earlier request has made the append.
	Repeated bool `json:"repeated"`
}

// appendOf returns nil for an aggregation without a history.
func appendOf(history string, a *caller.Aggregation) *appendResult {
	if history == "" {
		return nil
	}
	return &appendResult{
		Name: history, Created: a.PreviousHead == nil, PreviousHead: hex.EncodeToString(a.PreviousHead),
		Repeated: a.Existing && a.Aggregation.State == rppv1.JobState_JOB_STATE_RELEASED,
	}
}

// describe returns the result as a sentence.
func (a *appendResult) describe() string {
	switch {
	case a.Repeated:
		return fmt.Sprintf("nothing was appended: history %q already has these inputs; the result is the head after that append, and a newer head may exist", a.Name)
	case a.Created:
		return fmt.Sprintf("the aggregation creates the new history %q", a.Name)
	}
	return fmt.Sprintf("the aggregation extends history %q from the head %s", a.Name, a.PreviousHead)
}
