package incidents

import (
	"context"

	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
)

// Receipts is the part of replica.Collector that this package uses.
type Receipts interface {
	Receipt(ctx context.Context, voter fsm.NodeID, request majority.ReceiptRequest) (r fsm.Receipt, err error)
}

// Replica is the part of replica.Replica that this package uses.
type Replica interface {
	Proof(ctx context.Context, digest fsm.Digest) ([]byte, error)
}
