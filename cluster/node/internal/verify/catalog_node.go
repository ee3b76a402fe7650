package verify

import (
	"context"
	"fmt"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/jobspec"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition/spec"
)

// aggregateNode is the circuit of a node of an aggregate, or of an import. Its key is part of this software.
type aggregateNode struct {
	catalog *Catalog
	job     *fsm.Job
}

func (aggregateNode) Owner() string { return "" }

// Security has no conjectured bits, because the set lists only the proven bits of its keys.
func (n aggregateNode) Security(context.Context) Security {
	s, err := spec.Decode(n.job.Spec)
	if err != nil {
		return Security{}
	}
	cost, _ := aggregate.SetOf(s.ChainID).Cost(s, 1) // zero for a set that this release does not list
	return Security{Proven: cost.Bits}
}

func (n aggregateNode) Verifier(ctx context.Context, s *spec.Spec) (func([]byte) error, func(), error) {
	done, err := n.catalog.Slots.Acquire(ctx, "")
	return func(file []byte) error {
		v, err := aggregate.SetOf(s.ChainID).VerifyJob(s, file)
		if err != nil {
			return err
		}
		return v.CheckFloor(n.catalog.Floor())
	}, done, err
}

// Load gives the task the released proofs of the node's children as its witness.
func (n aggregateNode) Load(ctx context.Context, t *worker.Task) error {
	var digests []fsm.Digest
	var err error
	n.catalog.Machine.View(func(s *fsm.State) { digests, err = jobspec.ChildProofs(s, n.job) })
	if err != nil {
		return err
	}
	for i, d := range digests {
		file, err := n.catalog.Replica.Proof(ctx, d)
		if err != nil {
			return fmt.Errorf("child %d: %w", i+1, err)
		}
		t.Witness = device.AppendChild(t.Witness, file)
	}
	return nil
}
