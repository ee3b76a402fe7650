package devices

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/state/fsm"
)

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	FetchLeased(ctx context.Context, leader *api.Client, g *internalv1.Grant) ([]byte, error)
	FetchUnderLease(ctx context.Context, leader *api.Client, g *internalv1.Grant, digest []byte) ([]byte, error)
	Witness(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
