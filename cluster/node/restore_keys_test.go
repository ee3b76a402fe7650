package node

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/platform/testenv"
)

// keyHolder is a device that keeps as many keys as fit into its memory.
type keyHolder struct {
	standIn
	failsOnce atomic.Bool

	mu              sync.Mutex // guards the rest
	use             worker.KeyStats
	capacity, tries int
}

func (d *keyHolder) Keep(_ context.Context, t *worker.Task) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.tries++
	if d.failsOnce.Swap(false) {
		return errors.New("the device was killed")
	}
	if t.ProtectedKeys != nil && len(d.use.Held) >= d.capacity {
		d.use.Held = slices.DeleteFunc(slices.Clone(d.use.Held), func(k device.KeyID) bool { return !slices.Contains(t.ProtectedKeys, k) })
	}
	if key := device.KeyIDOf(t.Spec); len(d.use.Held) < d.capacity {
		d.use.Loads++
		d.use.Held = append(d.use.Held, key)
		d.use.Lost = slices.DeleteFunc(slices.Clone(d.use.Lost), func(k device.KeyID) bool { return k == key })
	}
	return nil
}

func (d *keyHolder) Keys() worker.KeyStats {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.use
}

// restart loses all keys, and returns the number of calls of Keep since the last restart.
func (d *keyHolder) restart(capacity int) (tries int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.use = worker.KeyStats{Lost: slices.Concat(d.use.Lost, d.use.Held), Loads: d.use.Loads}
	d.capacity = capacity
	tries, d.tries = d.tries, 0
	return tries
}

// addPreloadedWorker adds a worker with memory for so many keys, and returns the number of keys that it has preloaded.
func addPreloadedWorker(ctx context.Context, t *testing.T, w *world, capacity int) (d *keyHolder, loaded int) {
	t.Helper()
	d = &keyHolder{standIn: standIn{w, "worker-1/0"}, capacity: capacity}
	w.device = d
	w.add("worker-1")
	resp, err := w.op.Keys.Preload(ctx, &rppv1.PreloadRequest{Families: []string{"pruning"}, Wait: true})
	check(t, err)
	loaded = min(capacity, len(resp.Keys))
	poll.True(t, "the keys are loaded", func() bool { return len(d.Keys().Held) == loaded })
	return d, loaded
}

func TestPreloadedKeysReturnToAnIdleDevice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		d, all := addPreloadedWorker(ctx, t, w, 100)
		hasAll := func() bool { return len(d.Keys().Held) == all }

		d.restart(1)
		time.Sleep(10 * time.Second)
		w.held()
		acme := w.validator("acme")
		job, err := submit(ctx, acme, w.witness(), "")
		check(t, err)
		time.Sleep(5 * time.Second)
		if tries := d.restart(all); tries != all {
			t.Errorf("%d keys were tried %d times, although only one fits", all, tries)
		}

		time.Sleep(5 * time.Second)
		if len(d.Keys().Held) > 0 {
			t.Error("a busy device was given keys")
		}
		_, err = acme.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: job.Job.Id})
		check(t, err)
		poll.True(t, "the keys have returned", hasAll)

		d.failsOnce.Store(true)
		d.restart(all)
		time.Sleep(time.Minute)
		poll.True(t, "the keys have returned after a failure", hasAll)
	})
}

// proveWith counts a short job, after which its key is the only key that the device has.
func (d *keyHolder) proveWith(key device.KeyID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.use.Hits++
	d.use.Held = []device.KeyID{key}
}

func TestPreloadedKeysDisplaceOnlyUnusedKeys(t *testing.T) {
	testenv.FullOnly(t, "runs a cluster for eight virtual minutes")
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		d, _ := addPreloadedWorker(ctx, t, w, 2)
		preloaded, users := d.Keys().Held[:1], device.KeyID{Fingerprint: [32]byte{1}}

		d.restart(1)
		for range 2 {
			d.proveWith(users)
			time.Sleep(3 * time.Minute)
			if !slices.Contains(d.Keys().Held, users) {
				t.Fatal("a user's key was evicted three minutes after its job")
			}
		}
		time.Sleep(2*time.Minute + 5*time.Second)
		if held := d.Keys().Held; !slices.Equal(held, preloaded) {
			t.Errorf("the idle device has the keys %x, want %x", held, preloaded)
		}

		d.failsOnce.Store(true)
		d.proveWith(preloaded[0])
		time.Sleep(5 * time.Second)
		if !d.failsOnce.Load() {
			t.Error("a key that does not fit was tried again after a job that freed no memory")
		}
	})
}
