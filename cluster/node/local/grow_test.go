package local

import (
	"fmt"
	"testing"

	"rpp-node/cluster/fault"
)

func TestJoiningSurvivesElections(t *testing.T) {
	for _, c := range []struct {
		code            fault.Code
		failures, calls int
		fails           bool
	}{
		{fault.CodeNoQuorum, 2, 3, false},
		{fault.CodeNoQuorum, electionAttempts, electionAttempts, true},
		{fault.CodeDenied, 1, 1, true},
	} {
		calls := 0
		err := despiteElections(func() error {
			if calls++; calls > c.failures {
				return nil
			}
			return fmt.Errorf("join: %w", fault.New(c.code, "refused"))
		})
		if calls != c.calls || (err != nil) != c.fails {
			t.Errorf("%+v: %d calls, error %v", c, calls, err)
		}
	}
}
