package verify

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/release"
)

// slowVoters reports the content of every file that it is asked about, and answers one call for each value on answer.
type slowVoters struct {
	asked  chan string
	answer chan struct{}
}

func (v slowVoters) Receipt(_ context.Context, _ fsm.NodeID, request release.ReceiptRequest) (fsm.Receipt, error) {
	v.asked <- string(request.File)
	<-v.answer
	return fsm.Receipt{}, nil
}

func TestSlowProofsOfOneTenantDoNotStopOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backlog = 40
		voters := slowVoters{make(chan string, 2*backlog), make(chan struct{})}
		defer close(voters.answer)
		fair, failed := &FairReceipts{Voters: voters}, make(chan error, 2*backlog)
		ask := func(tenant string, voter byte) {
			go func() {
				if _, err := fair.inTurn(t.Context(), tenant, fsm.NodeID{voter}, release.ReceiptRequest{File: []byte(tenant)}); err != nil {
					failed <- err
				}
			}()
			synctest.Wait()
		}
		want := func(what string, tenants ...string) {
			t.Helper()
			var got []string
			for synctest.Wait(); len(voters.asked) > 0; {
				got = append(got, <-voters.asked)
			}
			if !slices.Equal(got, tenants) {
				t.Errorf("%s: the voters were asked for %q, want %q", what, got, tenants)
			}
		}
		for range backlog {
			ask("loud", 1)
		}
		want("a backlog", slices.Repeat([]string{"loud"}, registeredRequestsMax)...)
		ask("", 1)
		want("a built-in family", "")
		ask("quiet", 2)
		want("another voter", "quiet")
		ask("quiet", 1)
		for _, next := range []string{"loud", "quiet"} {
			voters.answer <- struct{}{}
			want("after an answer", next)
		}
		time.Sleep(turnTimeout) // in virtual time
		synctest.Wait()
		if n := len(failed); n != backlog-registeredRequestsMax-1 || !fault.Is(<-failed, fault.CodeOverload) {
			t.Errorf("%d calls gave up waiting", n)
		}
	})
}
