package replica

import (
	"context"

	"rpp-node/cluster/fsm"
)

// StoreCircuit is StoreCircuitFor without a tenant.
func (rep *Replica) StoreCircuit(ctx context.Context, blobs fsm.CircuitBlobs, body, values []byte) error {
	return rep.StoreCircuitFor(ctx, "", blobs, body, values)
}
