package local

import (
	"testing"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Reports are not replicated, so a new leader has none at first.
func TestCoverageIsKnownRightAfterAnElection(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 3, 1)
	if _, err := w.op.Keys.Preload(ctx, connect.NewRequest(&rppv1.PreloadRequest{Families: []string{"transaction"}, Wait: true})); err != nil {
		t.Fatal(api.FromError(err))
	}
	if _, err := w.op.Cluster.TransferLeadership(ctx, connect.NewRequest(&rppv1.TransferLeadershipRequest{})); err != nil {
		t.Fatal(api.FromError(err))
	}
	resp, err := w.op.Keys.Coverage(ctx, connect.NewRequest(&rppv1.CoverageRequest{}))
	if err != nil {
		t.Fatal(api.FromError(err))
	}
	if err := complete(resp.Msg.Keys, w.names); err != nil {
		t.Error(err)
	}
}
