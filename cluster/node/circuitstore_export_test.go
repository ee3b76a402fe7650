package node

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/internal/replica"
	"rpp-node/store/artifact"
)

// Artifacts returns the node's side of the calls that store and read artifacts.
func (n *Node) Artifacts() *replica.Server {
	return &replica.Server{Replica: n.replica, Leader: n.leader, Recorder: n.recorder}
}

// CollectIn runs the garbage collection as if that much time had passed.
func (n *Node) CollectIn(ctx context.Context, d time.Duration) error {
	if d > artifact.DefaultPin { // the store reads its own clock for pins
		var all []artifact.Info
		err := n.stores.Artifacts.List(func(info artifact.Info) error { all = append(all, info); return nil })
		for _, info := range all {
			err = errors.Join(err, n.stores.Artifacts.Unpin(info))
		}
		if err != nil {
			return err
		}
	}
	return n.services.expiry.Collect(ctx, n.self.Now().Add(d))
}
