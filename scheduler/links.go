package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// The devices of a proving group exchange data directly between their workers. This file records what the leader learns
// about those links: which workers could not connect to each other, so that neither helps the other for a while, and
// how fast each worker sends, so that the time of a split proof can be predicted.

const (
	// linkRateTTL is how long the measured speed of a worker's link stays valid. Without an expiry, a link that was
	// slow once would be avoided, and so would never be measured again.
	linkRateTTL = time.Hour
	// Two workers that could not connect do not help each other for connectionBackoffMin. Each further failure doubles
	// that time, up to connectionBackoffMax.
	connectionBackoffMin, connectionBackoffMax = 4 * time.Second, 10 * time.Minute
	// unreachableShownMin is the least time for which View names two such workers, unless they connect again.
	unreachableShownMin = time.Minute
)

// linkState is what is known about a worker's connections to other workers.
type linkState struct {
	// rate is the speed in bytes per second at which the worker has sent to other workers, as of measuredAt. It is 0 if
	// it was never measured.
	rate       float64
	measuredAt time.Time
	// backoffs has the workers that it could not reach in a group. A successful connection removes an entry.
	backoffs map[WorkerID]connectionBackoff
}

// connectionBackoff describes the failures of one worker to connect to another.
type connectionBackoff struct {
	failures          int
	failedAt, retryAt time.Time // the latest failure, and the next try
}

// Unreachable says that one worker of a group could not connect to another.
type Unreachable struct{ From, To WorkerID }

// handleUnreachedHelper records that the coordinator c could not connect to the helper with the given rank, and cancels
// that helper's lease. It ignores an invalid rank and a repeated report.
func (p *groups) handleUnreachedHelper(c *lease, rank int) {
	if rank <= 0 || rank >= len(c.group.participants) || c.group.participants[rank].unreached {
		return
	}
	at := &c.group.participants[rank]
	at.unreached = true
	c.group.helperWasLost = true
	c.group.connectionFailed = true
	c.timeFraction = 0 // The group has changed, so the predicted time of the coordinator's work no longer holds.
	p.recordConnectionFailure(c.device.worker, at.Worker)
	for _, h := range c.groupLeases()[1:] {
		if h.rank == rank {
			p.s.cancelLease(h, "the coordinator cannot connect to this worker")
			c.job.groupState.removeTakeoverCandidate(h.device.id)
		}
	}
}

// recordConnectionFailure keeps two workers from helping each other for a while. It also deletes the entries in
// from.link.backoffs that ended more than connectionBackoffMax ago.
func (p *groups) recordConnectionFailure(from *worker, to WorkerID) {
	maps.DeleteFunc(from.link.backoffs, func(_ WorkerID, entry connectionBackoff) bool {
		return p.s.now.Sub(entry.retryAt) > connectionBackoffMax
	})
	if p.s.workers[to] == nil {
		return
	}
	entry := from.link.backoffs[to]
	entry.failures++
	entry.failedAt, entry.retryAt = p.s.now, p.s.now.Add(backoff(connectionBackoffMin, entry.failures, connectionBackoffMax))
	from.link.backoffs[to] = entry
}

// noteHelperLink records from a helper's report whether the helper could connect to its coordinator. The helper gets
// the witness and the quotient from the coordinator if no other participant sends them. This direction is tracked
// separately, because a network fault can affect only one direction.
func (p *groups) noteHelperLink(helper *lease, r Report) {
	coordinator, w := helper.group.participants[0], helper.device.worker
	switch {
	case r.Outcome == Helped:
		delete(w.link.backoffs, coordinator.Worker)
	case slices.Contains(r.Unreached, coordinator.Device):
		helper.group.connectionFailed = true
		p.recordConnectionFailure(w, coordinator.Worker)
	}
}

// recordHelperReached records that a helper runs, which shows that its coordinator has connected to it. An adopted
// lease is ignored, because its helper was already running before the worker reconnected to the leader.
func (p *groups) recordHelperReached(helper *lease) {
	if w := p.s.workers[helper.group.participants[0].Worker]; w != nil && !helper.adopted {
		delete(w.link.backoffs, helper.device.worker.id)
	}
}

// canConnect reports whether neither worker has recently failed to reach the other.
func (p *groups) canConnect(a, b *worker) bool {
	return !p.s.now.Before(a.link.backoffs[b.id].retryAt) && !p.s.now.Before(b.link.backoffs[a.id].retryAt)
}

// canHelp reports whether d can help the coordinator: both run the same build, and their workers can connect.
func (p *groups) canHelp(coordinator, d *device) bool {
	return coordinator.build == d.build && p.canConnect(coordinator.worker, d.worker)
}

// unreachablePairs lists the pairs of connected workers whose latest connection has recently failed, in order.
func (p *groups) unreachablePairs() (pairs []Unreachable) {
	for _, from := range p.s.workers { // sorted below
		for id, entry := range from.link.backoffs {
			recent := p.s.now.Before(entry.retryAt) || p.s.now.Sub(entry.failedAt) < unreachableShownMin
			to := p.s.workers[id]
			bothConnected := from.connected && to != nil && to.connected
			if bothConnected && recent {
				pairs = append(pairs, Unreachable{from.id, id})
			}
		}
	}
	slices.SortFunc(pairs, func(a, b Unreachable) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return pairs
}

// handleWorkerJoined offers the worker's devices to the running groups at once.
// If the worker has restarted, the failures to connect to it are forgotten, because the old process may have been dead.
// Its devices also cannot take over from a lost coordinator any more, because the results that they held as helpers are
// gone.
func (p *groups) handleWorkerJoined(w *worker, e WorkerJoined) {
	p.scheduleGrowthNow()
	if e.Process == w.process {
		return
	}
	for _, from := range p.s.workers { // any order
		delete(from.link.backoffs, w.id)
	}
	p.removeTakeoverCandidatesOn(w)
}

// bandwidth returns the bytes per second that a worker can send to other workers: a recent measurement, or else the
// configured value.
func (p *groups) bandwidth(w *worker) float64 {
	if p.linkMeasured(w) {
		return w.link.rate
	}
	return p.s.config.SplitBandwidth
}

// linkMeasured reports whether a recent measurement of the worker's link exists.
func (p *groups) linkMeasured(w *worker) bool {
	return w.link.rate > 0 && p.s.now.Sub(w.link.measuredAt) < linkRateTTL
}

// recordLinkRate records the speed that a worker reports for its link, averaged with a recent earlier value.
func (p *groups) recordLinkRate(w *worker, bytesPerSecond float64) {
	if !(bytesPerSecond >= 1 && bytesPerSecond <= rateMax) { // This form also rejects NaN.
		return
	}
	if p.linkMeasured(w) {
		bytesPerSecond = (bytesPerSecond + w.link.rate) / 2
	}
	w.link.rate, w.link.measuredAt = bytesPerSecond, p.s.now
}
