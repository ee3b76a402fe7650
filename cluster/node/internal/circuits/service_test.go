package circuits

import (
	"context"
	"errors"
	"testing"

	"rpp-node/cluster/api"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/node/internal/self"
)

// partialCommitter answers a number of proposals with a partial result, and the next one with err.
type partialCommitter struct {
	self.Committer
	partial int
	err     error
}

func (c *partialCommitter) Propose(context.Context, api.Caller, fsm.Command) (*fsm.Result, error) {
	if c.partial--; c.partial < 0 && c.err != nil {
		return nil, c.err
	}
	return &fsm.Result{Partial: c.partial >= 0}, nil
}

func TestPartialCommandIsProposedAgain(t *testing.T) {
	for _, want := range []error{nil, context.Canceled} {
		commit := &partialCommitter{partial: 2, err: want}
		result, err := (&Service{Commit: commit}).complete(t.Context(), api.Caller{}, &fsm.DropCircuit{})
		if !errors.Is(err, want) || commit.partial != -1 || result.Partial != (want != nil) {
			t.Errorf("%+v, %v after %d proposals, want the error %v after 3", result, err, 2-commit.partial, want)
		}
	}
}
