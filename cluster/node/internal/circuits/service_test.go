package circuits

import (
	"context"
	"errors"
	"testing"

	"rpp-node/cluster/state/fsm"
)

func TestPartialCommandIsProposedAgain(t *testing.T) {
	for _, want := range []error{nil, context.Canceled} {
		proposals := 0
		_, err := complete(func() (*fsm.Result, error) {
			if proposals++; proposals < 3 {
				return &fsm.Result{Partial: true}, nil
			}
			return &fsm.Result{}, want
		})
		if !errors.Is(err, want) || proposals != 3 {
			t.Errorf("%v after %d proposals, want %v after 3", err, proposals, want)
		}
	}
}
