package votekey

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/state/fsm"
)

// Registry is the cluster's record of one validator's keys.
type Registry interface {
	// Registered lists the registrations by epoch.
	Registered(ctx context.Context) ([]*rppv1.ValidatorKeys, error)
	Register(ctx context.Context, req *rppv1.RegisterValidatorRequest) (*rppv1.RegisterValidatorResponse, error)
}

// ErrEpoch is wrapped by the errors of Rotate that another epoch would avoid.
var ErrEpoch = errors.New("epoch")

// Rotated is the result of a rotation.
type Rotated struct {
	*rppv1.RegisterValidatorResponse
	Earlier   int  // the number of registrations before the call
	Unchanged bool // the epoch already had usable keys, so none were generated
}

// Rotate generates keys and registers them in an epoch, or in the one after the last registration
// if epoch is nil. If revokeReason is not empty, all earlier keys are revoked.
//
// An epoch has one registration. If the epoch has one that is usable and is not to be revoked,
// Rotate changes nothing. If the epoch has any other, the new keys take the next free epoch.
func (d Dir) Rotate(ctx context.Context, registry Registry, epoch *uint64, revokeReason string, random io.Reader) (*Rotated, error) {
	list, err := registry.Registered(ctx)
	if err != nil {
		return nil, err
	}
	var next uint64
	if epoch != nil {
		next = *epoch
	}
	if len(list) > 0 {
		last := list[len(list)-1]
		switch {
		case epoch == nil || revokeReason != "" || next > last.Epoch:
		case next < last.Epoch:
			return nil, fmt.Errorf("%w: %d, but keys were already registered in epoch %d", ErrEpoch, next, last.Epoch)
		case !last.Revoked && !fsm.IsKeyExhausted(last.NextLeaf):
			return d.unchanged(list)
		}
		if last.Epoch == math.MaxUint64 {
			return nil, fmt.Errorf("%w: keys were registered in epoch %d, and no epoch follows it", ErrEpoch, last.Epoch)
		}
		next = max(next, last.Epoch+1)
	}
	k, err := d.Make(next, random)
	if err != nil {
		return nil, err
	}
	resp, err := registry.Register(ctx, &rppv1.RegisterValidatorRequest{
		PublicKey: k.Public.AppendCanonical(nil), VrfRoot: k.VRF.AppendCanonical(nil), Epoch: next, RevokeReason: revokeReason, Fresh: true,
	})
	if err != nil {
		return nil, err
	}
	return &Rotated{RegisterValidatorResponse: resp, Earlier: len(list)}, nil
}

// unchanged reports the last registration, provided that the folder has its secret.
func (d Dir) unchanged(list []*rppv1.ValidatorKeys) (*Rotated, error) {
	last := list[len(list)-1]
	_, err := d.Load(last.Epoch, last.PublicKey)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: keys were already registered in epoch %d, and their secret is not in %s: rotate with a later epoch", ErrEpoch, last.Epoch, d.Path)
	}
	if err != nil {
		return nil, err
	}
	return &Rotated{RegisterValidatorResponse: &rppv1.RegisterValidatorResponse{Keys: last}, Earlier: len(list), Unchanged: true}, nil
}
