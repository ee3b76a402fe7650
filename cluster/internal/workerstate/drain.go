package workerstate

import (
	"slices"
	"time"
)

// Drain closes intake and hands back what waits. A part whose feed has begun stays, because its
// caller would have to send the witness again.
func (b *Books) Drain() {
	b.drain = true
	for _, d := range b.Devices {
		for _, p := range slices.Clone(d.queue) {
			if !p.holdsWitness() {
				b.handBack(p, "the worker is draining")
			}
		}
	}
}

// handBack gives a part up and tells the leader.
func (b *Books) handBack(p *Part, why string) {
	b.cfg.Log.Info("part returned to the leader", "fence", p.fence, "started", p.state != waiting, "reason", why)
	b.giveUp(p)
	b.send(dropped(p.fence, p.state != waiting))
}

// Reclaim says that the machine will be gone at that time (a spot instance's notice). The
// worker drains; parts that will not be proved in time are handed back at once, others
// when their time comes.
func (b *Books) Reclaim(at time.Time) {
	b.reclaim = at
	b.Drain()
	for _, d := range b.Devices {
		p := d.busy
		if p == nil || p.given {
			continue
		}
		rate := d.Rates[p.Spec.Family]
		if rate <= 0 {
			continue
		}
		if end := p.began.Add(time.Duration(float64(p.cells) / rate * float64(time.Second))); end.After(at.Add(-ReclaimMargin)) {
			b.handBack(p, "the machine will be reclaimed before the proof can finish")
		}
	}
}
