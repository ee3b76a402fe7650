package scheduler

import "time"

// A helper that is recalled during its warm-up has cost its tenant device time and its group a seat, and has done nothing.
// After several such joins, a group lets the short gaps between other jobs pass.

// vainJoinsMax is the number of successive vain joins after which a group is wary.
const vainJoinsMax = 3

// noteRecall counts a vain join. Helpers that have joined together count once.
func (p *groups) noteRecall(helper *lease) {
	r := helper.roster
	r.idleSince = time.Time{}
	switch {
	case !p.s.now.Before(helper.warmAt):
		r.vainJoins = 0
	case helper.granted.After(r.vainAt):
		r.vainJoins++
		r.vainAt = helper.granted
	}
}

// watchIdle records since when a group with vain joins could have had one of the idle devices.
func (p *groups) watchIdle(c *lease, idle []*device) {
	switch r := c.roster; {
	case r.vainJoins < vainJoinsMax || len(p.s.filter(c.job, forJoin).among(idle)) == 0:
		r.idleSince = time.Time{}
	case r.idleSince.IsZero():
		r.idleSince = p.s.now
	}
}

// isWary reports whether a group still waits to see whether devices stay idle for a lease period. A group that lacks memory
// does not wait.
func (p *groups) isWary(c *lease) bool {
	since := c.roster.idleSince
	return !since.IsZero() && p.s.now.Sub(since) < p.s.config.Lease && !c.lacksRoom()
}
