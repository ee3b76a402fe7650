package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/leaderstate"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/spec"
)

// reference proves jobs that devices disagree about.
type reference struct{ n *Node }

func (r reference) run(ctx context.Context, j *fsm.Job, role device.Role) (*worker.Result, error) {
	s, err := spec.Decode(j.Spec)
	if err != nil {
		return nil, err
	}
	b, err := witnesses(r).Witness(ctx, j.WitnessDigest)
	if err != nil {
		return nil, err
	}
	key, err := r.n.keys.Proving(ctx, j.Fingerprint)
	if err != nil {
		return nil, err
	}
	select {
	case r.n.deciding <- struct{}{}:
		defer func() { <-r.n.deciding }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d, err := r.n.cfg.Reference(ctx)
	if err != nil {
		return nil, err
	}
	defer d.Close()
	made, err := d.Run(ctx, &worker.Task{Spec: s, Key: key, Witness: b, Role: role, TimeLimit: time.Duration(r.n.cfg.Config.Devices.TimeLimit)}, func(string) {})
	var failed *device.Error
	if errors.As(err, &failed) && failed.Outcome == device.InvalidWitness {
		return nil, fmt.Errorf("%w: %s", leaderstate.ErrInvalidWitness, failed.Reason)
	}
	return made, err
}

func (r reference) Prove(ctx context.Context, j *fsm.Job) (fsm.Digest, error) {
	made, err := r.run(ctx, j, device.Whole)
	if err != nil {
		return fsm.Digest{}, err
	}
	return digestOf(made.ProofFile), nil
}

func (r reference) Audit(ctx context.Context, j *fsm.Job) (*internalv1.Journal, error) {
	made, err := r.run(ctx, j, device.Conducts)
	if err != nil {
		return nil, err
	}
	return made.Usage.Journal, nil
}
