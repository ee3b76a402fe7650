package child

import (
	"context"
	"errors"
	"io"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/shapetest"
)

// A download that fails or is cancelled blames neither the circuit nor the process. Only a missing key needs a download.
func TestValuesOfACompactKeyAreDownloadedOnDemand(t *testing.T) {
	task, r := newPlannedJob(t, shapetest.Copy{LogRows: 10, Width: 4, PrepWidth: 64, LogBlowup: 4}).task, open(t, nil)
	values := task.Values
	task.KeyKind, task.Values = engine.KeyCompact, nil
	runWithHalf := func(ctx context.Context, then func() error) error {
		interrupted := *task
		interrupted.DownloadValues = func(to io.Writer) error {
			_, err := to.Write(values[:len(values)/2])
			return errors.Join(err, then())
		}
		_, err := r.Run(ctx, &interrupted, nil)
		return err
	}
	pid := r.PID()
	err := runWithHalf(t.Context(), func() error { return fault.New(fault.CodeCorrupt, "a wrong piece") })
	if e, ok := errors.AsType[*device.Error](err); !ok || e.Outcome != device.Unavailable || e.Code != fault.CodeCorrupt || r.PID() != pid {
		t.Errorf("after a failed download: %v, and process %d has become %d", err, pid, r.PID())
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err = runWithHalf(ctx, func() error {
		cancel()
		return ctx.Err()
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("after a cancellation: %v", err)
	}

	downloads := make(chan struct{}, 3)
	task.DownloadValues = func(to io.Writer) error {
		downloads <- struct{}{}
		_, err := to.Write(values)
		return err
	}
	for i, want := range []int{1, 1, 2} {
		next := *task
		next.Alone = i == 2 // The device starts a new process.
		if _, err := r.Run(t.Context(), &next, nil); err != nil || len(downloads) != want {
			t.Fatalf("proof %d: %v after %d downloads, want %d", i, err, len(downloads), want)
		}
	}
}
