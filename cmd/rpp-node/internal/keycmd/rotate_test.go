package keycmd

import (
	"context"
	"strings"
	"testing"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
)

// uncertainLeader has a family in epoch 4, and loses its answer to a rotation.
type uncertainLeader struct {
	rppv1connect.KeyServiceClient
	asked uint64
}

func (l *uncertainLeader) Coverage(context.Context, *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	return &rppv1.CoverageResponse{Families: []*rppv1.FamilyKeys{{Family: "pruning", Epoch: 4}}}, nil
}

func (l *uncertainLeader) Rotate(_ context.Context, req *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	l.asked = req.Epoch
	return nil, fault.New(fault.CodeNoQuorum, "leadership was lost: %w", api.ErrUncertain)
}

func TestKeysRotateNamesItsEpoch(t *testing.T) {
	leader := &uncertainLeader{}
	_, err := rotateOnce(t.Context(), leader, &rppv1.RotateRequest{Family: "pruning"})
	if leader.asked != 5 || !fault.Is(err, fault.CodeNoQuorum) || !strings.Contains(err.Error(), "--epoch 5") {
		t.Errorf("the request names epoch %d: %v", leader.asked, err)
	}
}
