package devices

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/definition/spec"
	"rpp-node/scheduler"
)

// preloadPause is the delay before a key is tried again that could not be downloaded, or whose GPU was taken.
// It is also the time between two checks for lost keys.
const preloadPause = time.Second

// preloader loads the cluster's keys into one device. Each device has its own, so that a device with a long job
// delays no other device.
type preloader struct {
	dh        *Host
	device    worker.Device // as NewDevice returned it
	index     int           // among the worker's devices
	spell     idleSpell     // it belongs to run
	refusedAt keyCapacity   // when a lost key last did not fit; only run uses it
	retryAt   time.Time     // after a lost key has failed to load; it belongs to run
	retryWait time.Duration // the latest such wait; it belongs to run

	mu             sync.Mutex
	progress       preloadProgress // guarded by mu; its maps are replaced, never changed
	keepStateUntil time.Time       // guarded by mu; see protectParticipantState
}

// preloadProgress describes the requests that a device has finished.
type preloadProgress struct {
	done      view.Preloads
	outcomes  map[fsm.Digest]keyState // of the latest attempt to load each key
	evictions uint64                  // the device's count when it finished the latest request
}

// keyState is one of the states in package keys, with its reason if it needs one.
type keyState struct{ state, reason string }

func (p *preloader) snapshot() preloadProgress {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.progress
}

// run serves the requests to preload, and restores their keys, until ctx ends.
func (p *preloader) run(ctx context.Context) {
	for {
		requests, changed := p.dh.View.Preloads()
		var checks <-chan time.Time
		if len(requests) > 0 {
			p.serve(ctx, requests)
			checks = time.Tick(preloadPause)
		}
		for waiting := true; waiting; {
			select {
			case <-checks:
				p.restore(ctx)
			case <-changed:
				waiting = false
			case <-ctx.Done():
				return
			}
		}
	}
}

// serve loads the keys of the families whose request is new.
func (p *preloader) serve(ctx context.Context, requests view.Preloads) {
	before := p.snapshot()
	wanted := slices.DeleteFunc(slices.Clone(p.dh.View.Keys()), func(k fsm.Key) bool { return requests[k.Family] <= before.done[k.Family] })
	defaults, others := byUse(wanted)
	all := slices.Concat(defaults, others)
	outcomes := map[fsm.Digest]keyState{}
	maps.Copy(outcomes, before.outcomes)
	loaded := 0
	for i, k := range all {
		staying := all
		if i < len(defaults) {
			staying = defaults
		}
		outcome := p.load(ctx, k, staying)
		if ctx.Err() != nil {
			return
		}
		if outcomes[k.Fingerprint] = outcome; outcome.state == keys.Loaded {
			loaded++
		}
	}
	use, _ := worker.KeysOf(p.device)
	p.mu.Lock()
	p.progress = preloadProgress{done: requests, outcomes: outcomes, evictions: use.Evictions}
	p.mu.Unlock()
	p.dh.Self.Log.Info("preloaded the proving keys that fit in device memory", "target", "plonky3", "keys", loaded, "requested", len(all), "device", p.device.Info().Name)
}

// byUse separates the keys that a new job gets by default from the other keys. A key that several epochs share is
// listed once.
func byUse(list []fsm.Key) (defaults, others []fsm.Key) {
	newest := map[fsm.VariantID]uint32{}
	for _, k := range list {
		id, version := keys.Shown(k.VariantID)
		newest[id] = max(newest[id], version)
	}
	seen := map[fsm.Digest]bool{}
	for _, k := range list {
		switch id, version := keys.Shown(k.VariantID); {
		case seen[k.Fingerprint]:
		case id.Profile == keys.DefaultProfile && id.Hash == keys.DefaultHash && version == newest[id]:
			defaults = append(defaults, k)
		default:
			others = append(others, k)
		}
		seen[k.Fingerprint] = true
	}
	return defaults, others
}

// load loads a key unless the device has it. To free memory, the device may evict every key except those that stay.
// If staying is nil, it evicts no key.
func (p *preloader) load(ctx context.Context, k fsm.Key, staying []fsm.Key) keyState {
	if p.holds(k) {
		return keyState{state: keys.Loaded}
	}
	t, err := p.task(ctx, k)
	if err == nil {
		for _, other := range staying {
			t.ProtectedKeys = append(t.ProtectedKeys, p.dh.heldKey(other))
		}
		err = p.device.Keep(ctx, t)
		p.dh.countEvictions(p.device)
	}
	switch {
	case err != nil && ctx.Err() == nil:
		p.dh.Self.Log.Warn("failed to preload a proving key", "target", "plonky3", "key", k.VariantID, "fingerprint", k.Fingerprint,
			"epoch", k.Epoch, "device", p.device.Info().Name, "error", err)
		return keyState{keys.LoadFailed, printable(err.Error())}
	case p.holds(k):
		return keyState{state: keys.Loaded}
	}
	return keyState{state: keys.NoCapacity}
}

func (p *preloader) holds(k fsm.Key) bool {
	use, _ := worker.KeysOf(p.device)
	return slices.Contains(use.Held, p.dh.heldKey(k))
}

// task returns the task that carries a key to the device. It waits while no node can supply the key. For a GPU, it
// also waits while a job needs a whole GPU, because loading would restart a slot that was stopped for that job.
func (p *preloader) task(ctx context.Context, k fsm.Key) (*worker.Task, error) {
	id, _ := keys.Shown(k.VariantID) // A spec names the variant without its version.
	t := &worker.Task{Spec: &spec.Spec{
		Family: id.Family, Variant: id.Variant, Profile: id.Profile, Hash: id.Hash, Fingerprint: k.Fingerprint, ChainID: p.dh.Self.ChainID,
	}}
	for {
		if !scheduler.IsGPU(p.device.Info().Kind) || p.dh.exclusive.Load() == 0 {
			var err error
			t.Key, err = p.dh.Keys.Proving(ctx, k.Fingerprint)
			wanted := slices.ContainsFunc(p.dh.View.Keys(), func(other fsm.Key) bool { return other.Fingerprint == k.Fingerprint })
			if err == nil || !wanted || !slices.Contains([]fault.Kind{fault.Unavailable, fault.NotFound}, fault.Of(err).Kind) {
				return t, err
			}
		}
		select {
		case <-time.After(preloadPause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// heldKey returns the name that a key has in the devices.
func (dh *Host) heldKey(k fsm.Key) device.KeyID {
	return device.KeyID{ChainID: dh.Self.ChainID, Fingerprint: k.Fingerprint}
}
