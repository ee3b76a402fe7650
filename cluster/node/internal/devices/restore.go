package devices

import (
	"context"
	"slices"
	"time"

	"rpp-node/cluster/keys"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
)

// retryAfter is how long restore waits after a key has failed to load. A failure may restart the device, so each further
// failure doubles the wait, up to retryAfterMax.
const retryAfter, retryAfterMax = time.Minute, 24 * time.Hour

// keyCounts changes whenever the keys of a device change.
type keyCounts struct {
	loads uint64
	held  int
}

func countsOf(use worker.KeyUse) keyCounts { return keyCounts{use.Loads, len(use.Held)} }

// restore loads the preloaded keys that the device has lost to a restart or to a large job. It evicts no key, and stops
// when the device gets work. A key that does not fit is tried again only after the device's keys have changed.
func (p *preloader) restore(ctx context.Context) {
	use, _ := worker.KeysOf(p.device)
	if len(use.Lost) == 0 || countsOf(use) == p.refusedAt || p.dh.Self.Now().Before(p.retryAt) {
		return
	}
	outcomes := p.snapshot().outcomes
	var refused, failed bool
	defaults, others := byUse(p.dh.View.Keys())
	for _, k := range slices.Concat(defaults, others) {
		if outcomes[k.Fingerprint].state != keys.Loaded || !slices.Contains(use.Lost, p.dh.heldKey(k)) {
			continue
		}
		if !p.idle() {
			return
		}
		switch p.load(ctx, k, nil).state {
		case keys.NoRoom:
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
		p.refusedAt = countsOf(use)
	}
}

// spareSeat puts restore off after a helper has lost its coordinator. A new key would displace the results that the
// device keeps for a takeover.
func (p *preloader) spareSeat() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seatUntil = p.dh.Self.Now().Add(device.SeatKept)
}

func (p *preloader) idle() bool {
	a := p.dh.worker.Activities()[p.index]
	p.mu.Lock()
	defer p.mu.Unlock()
	return a.Job == nil && a.Waiting == 0 && !p.dh.Self.Now().Before(p.seatUntil)
}
