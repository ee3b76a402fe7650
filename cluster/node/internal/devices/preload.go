package devices

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/spec"
)

// busyPause is when a device is asked again that had something better to do.
const busyPause = time.Second

// preload has the devices take the cluster's keys into memory whenever somebody asks for it.
func (dh *Host) preload(ctx context.Context) {
	for {
		select {
		case <-dh.View.PreloadRequests():
		case <-ctx.Done():
			return
		}
		all := dh.View.Keys()
		for _, k := range all {
			if err := dh.preloadKey(ctx, k); err != nil && ctx.Err() == nil {
				dh.Self.Log.Warn("key not preloaded", "target", "plonky3", "key", k.VariantID, "fingerprint", k.Fingerprint, "epoch", k.Epoch, "error", err)
			}
		}
		dh.Self.Log.Info("devices have keys in memory, as far as there is room", "target", "plonky3", "keys", len(all))
	}
}

func (dh *Host) preloadKey(ctx context.Context, k fsm.Key) error {
	b, err := dh.Keys.Proving(ctx, k.Fingerprint)
	if err != nil {
		return err
	}
	t := &worker.Task{Key: b, Spec: &spec.Spec{
		Family: k.Family, Variant: k.Variant, Profile: k.Profile, Hash: k.Hash, Fingerprint: k.Fingerprint, ChainID: dh.Self.ChainID,
	}}
	for _, d := range dh.devices {
		for err = d.Keep(ctx, t); errors.Is(err, worker.ErrBusy); err = d.Keep(ctx, t) {
			select {
			case <-time.After(busyPause):
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}
