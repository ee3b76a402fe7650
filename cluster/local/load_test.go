package local

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/load"
	"rpp-node/cluster/test/poll"
)

// Any voter gives the load that the leader has recorded, or says whose part is missing.
func TestRecordedLoad(t *testing.T) {
	ctx, w := start(t, 3, 1)
	if _, _, err := proofOf(ctx, w.validator(ctx, t, "acme"), w.witness(t)); err != nil {
		t.Fatal(err)
	}
	leader := w.leaderName(ctx, t)
	others := slices.DeleteFunc(slices.Clone(w.Names()[:3]), func(name string) bool { return name == leader })
	follower := w.callAt(t, w.operatorDir(), w.Node(others[0]).APIAddress())
	w.Kill(others[1])
	poll.Until(ctx, t, "the job's line", time.Minute, func() error {
		stream, err := follower.Capacity.ReadLoad(ctx, connect.NewRequest(&rppv1.ReadLoadRequest{}))
		if err != nil {
			return err
		}
		defer stream.Close()
		var r load.Recording
		var missing string
		for err == nil && stream.Receive() {
			missing, err = missing+stream.Msg().Missing, r.Append(stream.Msg().Lines)
		}
		if err != nil || stream.Err() != nil || missing != others[1] || len(r.Jobs) != 1 || r.Jobs[0].Outcome != load.Released || len(r.Fleets) == 0 {
			return fmt.Errorf("%+v without %q: %v, %v", r, missing, err, stream.Err())
		}
		return nil
	})
	poll.Until(ctx, t, "the worker's cores", time.Minute, func() error {
		s, err := w.Node(others[0]).ClusterStatus(ctx)
		if len(s.GetCapacity().GetWorkers()) != 1 || !slices.ContainsFunc(s.Members, func(m *rppv1.Member) bool { return len(m.Machine.GetCores()) > 0 }) {
			return fmt.Errorf("%v: %v", s, err)
		}
		return nil
	})
}
