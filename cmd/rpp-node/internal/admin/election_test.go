package admin

import (
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/fault"
)

type avoiding struct{ avoided int }

func (*avoiding) Address() string     { return "voter" }
func (a *avoiding) Avoid(_, _ string) { a.avoided++ }

func TestStreamsAreRepeatedOnlyDuringAnElection(t *testing.T) {
	for _, c := range []struct {
		name            string
		code            fault.Code
		failures, calls int
		succeeds        bool
	}{
		{"a short election", fault.CodeNoLeader, 2, 3, true},
		{"an election without end", fault.CodeNoLeader, 100, 5, false},
		{"a call that may have had an effect", fault.CodeNoQuorum, 1, 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, calls := &avoiding{}, 0
			err := acrossElections(t.Context(), client, time.Second, func() error {
				calls++
				if calls <= c.failures {
					return fault.New(c.code, "refused")
				}
				return nil
			})
			if (err == nil) != c.succeeds || calls != c.calls || client.avoided != calls-1 {
				t.Errorf("%s: %d calls, %d changes of the node, and the error %v", c.name, calls, client.avoided, err)
			}
		})
	}
}
