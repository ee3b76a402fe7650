package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

const (
	// linkRateTTL is how long the measured speed of a worker's link counts. A slow link would never be measured again.
	linkRateTTL = time.Hour
	// Two workers that could not connect share no proof for connectionBackoffMin. Each further failure doubles that time, up to connectionBackoffMax.
	connectionBackoffMin, connectionBackoffMax = 4 * time.Second, 10 * time.Minute
	// unreachableShownMin is the least time for which View names two such workers, unless they connect again.
	unreachableShownMin = time.Minute
)

// linkState is what is known about a worker's connections to other workers.
type linkState struct {
	supportsJoins       bool // the opposite of WorkerJoined.NoJoins
	supportsFrugalJoins bool // the opposite of WorkerJoined.NoFrugalJoins
	// rate is the bytes per second that the worker has sent to other workers, as of measured.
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

// handleUnreachedHelper records that a coordinator could not connect to the worker of a seat, and frees that seat.
func (p *groups) handleUnreachedHelper(c *lease, rank int) {
	if rank <= 0 || rank >= len(c.group.participants) || c.group.participants[rank].unreached {
		return
	}
	at := &c.group.participants[rank]
	at.unreached = true
	c.group.helperWasLost = true
	c.group.connectionFailed = true
	c.timeFraction = 0
	p.recordConnectionFailure(c.device.worker, at.Worker)
	for _, h := range c.groupLeases()[1:] {
		if h.rank == rank {
			p.s.cancelLease(h, "the coordinator cannot connect to this worker")
			c.job.groupState.removeTakeoverCandidate(h.device.id)
		}
	}
}

// recordConnectionFailure keeps two workers apart for a while.
func (p *groups) recordConnectionFailure(from *worker, to WorkerID) {
	maps.DeleteFunc(from.link.backoffs, func(_ WorkerID, cut connectionBackoff) bool { return p.s.now.Sub(cut.retryAt) > connectionBackoffMax })
	if p.s.workers[to] == nil {
		return
	}
	cut := from.link.backoffs[to]
	cut.failures++
	cut.failedAt, cut.retryAt = p.s.now, p.s.now.Add(backoff(connectionBackoffMin, cut.failures, connectionBackoffMax))
	from.link.backoffs[to] = cut
}

// noteHelperLink reads in a helper's report whether it could connect to its coordinator, from which it gets the witness
// and the quotient if no other seat sends them. A fault can affect only this direction.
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

// recordHelperReached records that a helper runs, which shows that its coordinator has connected to it.
func (p *groups) recordHelperReached(helper *lease) {
	if w := p.s.workers[helper.group.participants[0].Worker]; w != nil && !helper.adopted {
		delete(w.link.backoffs, helper.device.worker.id)
	}
}

// canConnect reports whether neither worker has recently failed to reach the other.
func (p *groups) canConnect(a, b *worker) bool {
	return !p.s.now.Before(a.link.backoffs[b.id].retryAt) && !p.s.now.Before(b.link.backoffs[a.id].retryAt)
}

// canHelp reports whether a device can help a coordinator.
func (p *groups) canHelp(coordinator, d *device) bool {
	return coordinator.build == d.build && p.canConnect(coordinator.worker, d.worker)
}

// unreachablePairs lists the pairs of connected workers whose latest connection has recently failed, in order.
func (p *groups) unreachablePairs() (pairs []Unreachable) {
	for _, from := range p.s.workers { // sorted below
		for id, cut := range from.link.backoffs {
			recent := p.s.now.Before(cut.retryAt) || p.s.now.Sub(cut.failedAt) < unreachableShownMin
			if to := p.s.workers[id]; from.connected && to != nil && to.connected && recent {
				pairs = append(pairs, Unreachable{from.id, id})
			}
		}
	}
	slices.SortFunc(pairs, func(a, b Unreachable) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return pairs
}

// handleWorkerJoined has the worker's devices offered to the groups at once. If its process is new, the failures to connect to
// the worker are forgotten, because the old process may have been dead.
func (p *groups) handleWorkerJoined(w *worker, e WorkerJoined) {
	w.link.supportsJoins = !e.NoJoins
	w.link.supportsFrugalJoins = !e.NoFrugalJoins
	p.scheduleGrowthNow()
	if e.Process == w.process {
		return
	}
	for _, from := range p.s.workers { // any order
		delete(from.link.backoffs, w.id)
	}
	p.removeTakeoverCandidatesOn(w)
}

// bandwidth is the bytes per second that a worker can send to other workers.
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

// recordLinkRate records the speed that a worker reports for its link.
func (p *groups) recordLinkRate(w *worker, bytesPerSecond float64) {
	if !(bytesPerSecond >= 1 && bytesPerSecond <= rateMax) {
		return
	}
	if p.linkMeasured(w) {
		bytesPerSecond = (bytesPerSecond + w.link.rate) / 2
	}
	w.link.rate, w.link.measuredAt = bytesPerSecond, p.s.now
}
