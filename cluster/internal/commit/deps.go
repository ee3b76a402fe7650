package commit

import (
	"context"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// Peers is the part of peers.Pool that this package uses.
type Peers interface {
	AskLeader(ctx context.Context) (*rppv1.StatusResponse, bool)
}

// View is the part of view.View that this package uses.
type View interface {
	Leading() bool
}
