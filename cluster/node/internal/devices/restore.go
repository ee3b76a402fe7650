package devices

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/state/keys"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// retryAfter is how long restore waits after a key has failed to load. A failure may restart the device, so each further
// failure doubles the wait, up to retryAfterMax.
const retryAfter, retryAfterMax = time.Minute, 24 * time.Hour

// displaceAfter is how long a device must have had no job before a preloaded key may evict other keys. A user's key can
// take long to build, so it must survive the pause between two of its jobs.
const displaceAfter = 5 * time.Minute

// keyCapacity describes a device's capacity for another key.
type keyCapacity struct {
	loads     uint64
	held      int
	preloaded int // A retired key no longer has to stay.
	displace  bool
}

func keyCapacityOf(use worker.KeyStats, preloaded []fsm.Key, displace bool) keyCapacity {
	return keyCapacity{loads: use.Loads, held: len(use.Held), preloaded: len(preloaded), displace: displace}
}

// mayExceed reports whether a key may fit that did not fit with an earlier capacity.
func (r keyCapacity) mayExceed(earlier keyCapacity) bool {
	return r.loads != earlier.loads || r.held != earlier.held || r.preloaded != earlier.preloaded || r.displace && !earlier.displace
}

// idleSpell is a period in which a device has lacked keys and has had no job.
type idleSpell struct {
	since time.Time
	tasks uint64 // It reveals a job that began and ended between two checks.
}

// restore loads the preloaded keys that the device has lost to a restart or to other keys, and stops when the device
// gets work. A key that does not fit is tried again only after the capacity for it has changed.
func (p *preloader) restore(ctx context.Context) {
	use, _ := worker.KeysOf(p.device)
	if len(use.Lost) == 0 || !p.idle() {
		p.spell = idleSpell{}
		return
	}
	now := p.dh.Self.Now()
	if tasks := use.Hits + use.Misses; p.spell.since.IsZero() || p.spell.tasks != tasks {
		p.spell = idleSpell{since: now, tasks: tasks}
	}
	displace := now.Sub(p.spell.since) >= displaceAfter
	preloaded := p.preloaded()
	if !keyCapacityOf(use, preloaded, displace).mayExceed(p.refusedAt) || now.Before(p.retryAt) {
		return
	}
	var staying []fsm.Key
	if displace {
		staying = preloaded
	}
	var refused, failed bool
	for _, k := range preloaded {
		if !slices.Contains(use.Lost, p.dh.heldKey(k)) {
			continue
		}
		if !p.idle() {
			return
		}
		switch p.load(ctx, k, staying).state {
		case keys.NoCapacity:
			refused = true
		case keys.LoadFailed:
			failed = true
		}
	}
	if failed {
		p.retryWait = min(max(2*p.retryWait, retryAfter), retryAfterMax)
		p.retryAt = p.dh.Self.Now().Add(p.retryWait)
		return
	}
	p.retryWait = 0
	if refused {
		use, _ = worker.KeysOf(p.device)
		p.refusedAt = keyCapacityOf(use, preloaded, displace)
	}
}

// preloaded returns the keys that a request has loaded, the default keys first.
func (p *preloader) preloaded() []fsm.Key {
	outcomes := p.snapshot().outcomes
	defaults, others := byUse(p.dh.View.Keys())
	return slices.DeleteFunc(slices.Concat(defaults, others), func(k fsm.Key) bool { return outcomes[k.Fingerprint].state != keys.Loaded })
}

// protectParticipantState puts restore off after a helper has lost its coordinator. A new key would displace the results that the
// device keeps for a takeover.
func (p *preloader) protectParticipantState() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keepStateUntil = p.dh.Self.Now().Add(device.StateRetention)
}

func (p *preloader) idle() bool {
	a := p.dh.started().worker.Activities()[p.index]
	p.mu.Lock()
	defer p.mu.Unlock()
	return a.Job == nil && a.Waiting == 0 && !p.dh.Self.Now().Before(p.keepStateUntil)
}
