package keycmd

import (
	"context"
	"strings"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
)

// uncertainLeader begins a new epoch with every call that it commits, as earlier releases do.
type uncertainLeader struct {
	rppv1connect.KeyServiceClient
	epoch   uint64
	commits []bool // for each call whose answer is lost: whether it is committed
}

func (l *uncertainLeader) Coverage(context.Context, *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	return &rppv1.CoverageResponse{Families: []*rppv1.FamilyKeys{{Family: "pruning", Epoch: l.epoch}}}, nil
}

func (l *uncertainLeader) Rotate(context.Context, *rppv1.RotateRequest) (*rppv1.RotateResponse, error) {
	if len(l.commits) == 0 {
		l.epoch++
		return &rppv1.RotateResponse{Epoch: l.epoch}, nil
	}
	if l.commits[0] {
		l.epoch++
	}
	l.commits = l.commits[1:]
	return nil, fault.New(fault.CodeNoQuorum, "leadership was lost")
}

func TestKeysRotateBeginsOneEpoch(t *testing.T) {
	for _, commits := range [][]bool{nil, {true}, {false}, {false, false, true}} {
		leader := &uncertainLeader{epoch: 4, commits: commits}
		resp, err := rotateOnce(t.Context(), leader, &rppv1.RotateRequest{Family: "pruning"})
		if err != nil || resp.Epoch != 5 || leader.epoch != 5 {
			t.Errorf("lost answers %v: the family is in epoch %d; answer %v, error %v", commits, leader.epoch, resp, err)
		}
	}
	_, err := rotateOnce(t.Context(), &uncertainLeader{epoch: 4, commits: make([]bool, rotateTries)}, &rppv1.RotateRequest{Family: "pruning"})
	if !fault.Is(err, fault.CodeNoQuorum) || !strings.Contains(err.Error(), "--epoch 5") {
		t.Errorf("no call is answered: %v", err)
	}
}
