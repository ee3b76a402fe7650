package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

const (
	// linkMemory is how long the measured speed of a worker's link counts. A slow link would never be measured again.
	linkMemory = time.Hour
	// Two workers that could not connect share no proof for cutOffMin. Each further failure doubles that time, up to cutOffMax.
	cutOffMin, cutOffMax = 4 * time.Second, 10 * time.Minute
	// reportedFor is the least time for which View names two such workers, unless they connect again.
	reportedFor = time.Minute
)

// link is what is known about a worker's connections to other workers.
type link struct {
	supportsJoins       bool // the opposite of WorkerJoined.NoJoins
	supportsFrugalJoins bool // the opposite of WorkerJoined.NoFrugalJoins
	// rate is the bytes per second that the worker has sent to other workers, as of measured.
	rate     float64
	measured time.Time
	// cutOff has the workers that it could not reach in a group. A successful connection removes an entry.
	cutOff map[WorkerID]cutOff
}

// cutOff describes the failures of one worker to connect to another.
type cutOff struct {
	failures      int
	failed, until time.Time // the latest failure, and the next try
}

// Unreachable says that one worker of a group could not connect to another.
type Unreachable struct{ From, To WorkerID }

// unreached records that a coordinator could not connect to the worker of a seat, and frees that seat.
func (p *groups) unreached(c *lease, rank int) {
	if rank <= 0 || rank >= len(c.group.participants) || c.group.participants[rank].unreached {
		return
	}
	at := &c.group.participants[rank]
	at.unreached = true
	c.group.helperWasLost = true
	c.group.connectionFailed = true
	c.timeFraction = 0
	p.connectionFailed(c.device.worker, at.Worker)
	for _, h := range c.groupLeases()[1:] {
		if h.rank == rank {
			p.s.cancelLease(h, "the coordinator cannot connect to this worker")
			c.job.groupState.disinherit(h.device.id)
		}
	}
}

// connectionFailed keeps two workers apart for a while.
func (p *groups) connectionFailed(from *worker, to WorkerID) {
	maps.DeleteFunc(from.link.cutOff, func(_ WorkerID, cut cutOff) bool { return p.s.now.Sub(cut.until) > cutOffMax })
	if p.s.workers[to] == nil {
		return
	}
	cut := from.link.cutOff[to]
	cut.failures++
	cut.failed, cut.until = p.s.now, p.s.now.Add(backoff(cutOffMin, cut.failures, cutOffMax))
	from.link.cutOff[to] = cut
}

// noteHelperLink reads in a helper's report whether it could connect to its coordinator, from which it gets the witness
// and the quotient if no other seat sends them. A fault can affect only this direction.
func (p *groups) noteHelperLink(helper *lease, r Report) {
	coordinator, w := helper.group.participants[0], helper.device.worker
	switch {
	case r.Outcome == Helped:
		delete(w.link.cutOff, coordinator.Worker)
	case slices.Contains(r.Unreached, coordinator.Device):
		helper.group.connectionFailed = true
		p.connectionFailed(w, coordinator.Worker)
	}
}

// reached records that a helper runs, which shows that its coordinator has connected to it.
func (p *groups) reached(helper *lease) {
	if w := p.s.workers[helper.group.participants[0].Worker]; w != nil && !helper.adopted {
		delete(w.link.cutOff, helper.device.worker.id)
	}
}

// linked reports whether neither worker has recently failed to reach the other.
func (p *groups) linked(a, b *worker) bool {
	return !p.s.now.Before(a.link.cutOff[b.id].until) && !p.s.now.Before(b.link.cutOff[a.id].until)
}

// compatible reports whether a device can help a coordinator.
func (p *groups) compatible(coordinator, d *device) bool {
	return coordinator.build == d.build && p.linked(coordinator.worker, d.worker)
}

// unreachable lists the pairs of connected workers whose latest connection has recently failed, in order.
func (p *groups) unreachable() (pairs []Unreachable) {
	for _, from := range p.s.workers { // sorted below
		for id, cut := range from.link.cutOff {
			recent := p.s.now.Before(cut.until) || p.s.now.Sub(cut.failed) < reportedFor
			if to := p.s.workers[id]; from.connected && to != nil && to.connected && recent {
				pairs = append(pairs, Unreachable{from.id, id})
			}
		}
	}
	slices.SortFunc(pairs, func(a, b Unreachable) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To)) })
	return pairs
}

// workerJoined has the worker's devices offered to the groups at once. If its process is new, the failures to connect to
// the worker are forgotten, because the old process may have been dead.
func (p *groups) workerJoined(w *worker, e WorkerJoined) {
	w.link.supportsJoins = !e.NoJoins
	w.link.supportsFrugalJoins = !e.NoFrugalJoins
	p.scheduleGrowthNow()
	if e.Process == w.process {
		return
	}
	for _, from := range p.s.workers { // any order
		delete(from.link.cutOff, w.id)
	}
	p.disinheritWorker(w)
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
	return w.link.rate > 0 && p.s.now.Sub(w.link.measured) < linkMemory
}

// measureLink records the speed that a worker reports for its link.
func (p *groups) measureLink(w *worker, bytesPerSecond float64) {
	if !(bytesPerSecond >= 1 && bytesPerSecond <= rateMax) {
		return
	}
	if p.linkMeasured(w) {
		bytesPerSecond = (bytesPerSecond + w.link.rate) / 2
	}
	w.link.rate, w.link.measured = bytesPerSecond, p.s.now
}
