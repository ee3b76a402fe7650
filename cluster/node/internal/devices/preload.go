package devices

import (
	"context"
	"errors"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/spec"
)

// busyPause is the delay before a busy device is asked again to load a key.
const busyPause = time.Second

// preload loads the cluster's keys into the devices' memory on every preload request.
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
				dh.Self.Log.Warn("failed to preload a proving key", "target", "plonky3", "key", k.VariantID, "fingerprint", k.Fingerprint, "epoch", k.Epoch, "error", err)
			}
		}
		dh.Self.Log.Info("preloaded the proving keys that fit in device memory", "target", "plonky3", "keys", len(all))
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
