package api

import (
	"context"
	"slices"
	"testing"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// await returns the codes once there are so many, or after ten seconds. A request is recorded after its answer.
func (o *observer) await(count int) []string {
	for until := time.Now().Add(10 * time.Second); ; time.Sleep(time.Millisecond) {
		o.mu.Lock()
		codes := slices.Clone(o.codes)
		o.mu.Unlock()
		if len(codes) >= count || time.Now().After(until) {
			return codes
		}
	}
}

func TestAForwardedErrorIsCountedWithItsCode(t *testing.T) {
	w, leader := solo(t)
	follower := w.node(identity.Voter)
	client := w.http(identity.Operator, "")
	for name, option := range protocols {
		jobs := rppv1connect.NewJobServiceClient(plainClient(client, follower, option))
		_, err := jobs.List(context.Background(), &rppv1.ListRequest{SinceMs: -1})
		wantFault(t, FromError(err), fault.CodeField)
		stream, err := jobs.Watch(context.Background(), &rppv1.WatchRequest{Id: []byte{1}})
		if err == nil {
			if _, err = stream.Receive(); err == nil {
				t.Errorf("%s: a message came", name)
			}
			stream.Close()
		}
		wantFault(t, FromError(err), fault.CodeField)
	}
	want := slices.Repeat([]string{string(fault.CodeField)}, 2*len(protocols))
	if got := leader.observed.await(len(want)); !slices.Equal(got, want) {
		t.Errorf("the leader has counted %q, want %q", got, want)
	}
	if got := follower.observed.await(0); len(got) > 0 {
		t.Errorf("the follower has also counted %q", got)
	}
}
