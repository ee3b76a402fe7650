package node

import (
	"context"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/node/internal/devices"
	"rpp-node/cluster/node/internal/verify"
	"rpp-node/cluster/worker"
	"rpp-node/store/artifact"
)

// Lose deletes the node's copy of an artifact, although the state refers to it.
func (n *Node) Lose(ctx context.Context, d fsm.Digest) error {
	store := n.stores.Artifacts
	info, err := store.Stat(artifact.Digest(d))
	if err != nil {
		return err
	}
	if err := store.Unpin(info); err != nil {
		return err
	}
	plans, err := store.Plans(n.self.Now(), func(other artifact.Info) bool { return other.Digest == info.Digest })
	if len(plans) > 0 {
		_, err = store.Execute(ctx, plans[0], func(artifact.Digest) bool { return false })
	}
	return err
}

// Repeat proves a job as a dispute would, with d as the reference device.
func (n *Node) Repeat(ctx context.Context, id fsm.JobID, d worker.Device) (fsm.Digest, error) {
	var j *fsm.Job
	n.machine.View(func(s *fsm.State) { j, _ = s.Job(id) })
	ref := &devices.Reference{
		Self: n.self, Machine: n.machine, Catalog: n.proofs.catalog, Replica: n.replica, Slots: verify.NewFairQueue(1),
		NewDevice: func(context.Context) (worker.Device, error) { return d, nil },
	}
	return ref.Prove(ctx, j)
}
