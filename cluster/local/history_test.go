package local

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
)

// A follower has the leader's samples by itself, so they outlast the leader.
func TestHistoryOutlastsTheLeader(t *testing.T) {
	ctx, w := start(t, 3, 1)
	if _, _, err := proofOf(ctx, w.validator(ctx, t, "acme"), w.witness(t)); err != nil {
		t.Fatal(err)
	}
	leader := w.leaderName(ctx, t)
	other := slices.DeleteFunc(slices.Clone(w.Names()[:3]), func(name string) bool { return name == leader })[0]
	follower := w.callAt(t, w.operatorDir(), w.Node(other).APIAddress())
	hasTheJob := func() error {
		resp, err := follower.Cluster.Status(ctx, connect.NewRequest(&rppv1.StatusRequest{History: &rppv1.HistoryQuery{Own: true}}))
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(resp.Msg.History.GetSamples(), func(s *rppv1.HistorySample) bool { return s.Released == 1 && s.LatencyP95Ms > 0 }) {
			return fmt.Errorf("no sample has the job: %v", resp.Msg)
		}
		return nil
	}
	poll.Until(ctx, t, "the follower's copy", 2*time.Minute, hasTheJob)
	w.Kill(leader)
	poll.Until(ctx, t, "the copy without the leader", time.Minute, hasTheJob)
}
