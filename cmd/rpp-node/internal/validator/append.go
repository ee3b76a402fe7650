package validator

import (
	"encoding/hex"
	"fmt"

	"github.com/alecthomas/kong"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/prover/plaintext"
)

// headFlags make an append conditional on the head of its history.
type headFlags struct {
	ExpectHead *string `name:"expect-head" help:"With --history: append only if the head is this job (all 64 digits). The value any requires that the history exists, and none requires that it is new. Default: no condition." placeholder:"JOB|any|none"`
}

// expectedHead returns nil if there is no condition.
func (f *headFlags) expectedHead(line *kong.Context, history string) (*rppv1.ExpectedHead, error) {
	if f.ExpectHead == nil || history == "" {
		return nil, cli.RefuseFlags(line, "this flag needs --history", "expect-head")
	}
	typed := cleanID(*f.ExpectHead)
	if typed == "any" || typed == "none" {
		return &rppv1.ExpectedHead{Exists: typed == "any"}, nil
	}
	job, err := hex.DecodeString(typed)
	if err != nil || len(typed) != idDigits {
		return nil, exit.UsageError(fmt.Errorf("--expect-head: %s: expected any, none, or all %d hexadecimal digits of a job ID", plaintext.Quote(typed), idDigits))
	}
	return &rppv1.ExpectedHead{Exists: true, Job: job}, nil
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
