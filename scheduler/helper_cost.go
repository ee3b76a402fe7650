package scheduler

import (
	"math"
	"slices"
	"time"
)

// This file predicts what it costs to take a helper away from a proving group. The cost is the time by which the group
// ends later without the helper. The scheduler uses it to choose between pausing a helper, recalling it (cancelling its
// lease) and moving it to another group, and to update the group's predicted end. A group whose helpers were recalled
// before they were useful becomes slower to admit devices (recordWastedTime).
//
// A proof's rows are divided into shards, which the participants own. To work on a shard, a participant must first
// compute the low-degree extension of the whole block of rows that contains it. See SplitProfile.
//
// Throughout, c is the lease of the group's coordinator. A time fraction is a group's predicted time for the proof,
// relative to the time of the coordinator alone. A helper that joins late owns shards only after a warm-up (warmAt).

const (
	// traceFraction is the part of a proof's extension that is assumed to be for the traces.
	traceFraction = 0.6
	// commitFraction is the part of the work on a shard that a large commitment takes. Most of a proof's time is spent
	// in such steps.
	commitFraction = 0.4
	// barrierCount is the approximate number of barriers in a proof, at which the members of a group wait for each
	// other.
	barrierCount = 6
	// pauseOverlapTolerance is the fraction of the time for which a further helper may be paused without counting as
	// one of the helpers that are usually paused together.
	pauseOverlapTolerance = 0.25
)

// helperLossCost is the delay of a group that loses some helpers.
type helperLossCost struct {
	catchUp  time.Duration // The other members catch up with the shards of those helpers.
	slowdown time.Duration // Fewer members share the remaining work.
}

func (c helperLossCost) total() time.Duration { return c.catchUp + c.slowdown }

// costOfLosing predicts the delay of a group that loses these helpers, which must all belong to that group. It assumes
// that they do not return, because other jobs may keep their devices, and the last steps of a proof admit no new
// helpers.
func (p *groups) costOfLosing(lost ...*lease) (cost helperLossCost) {
	j, r := lost[0].job, lost[0].group
	c := j.coordinator(r)
	if c == nil {
		return helperLossCost{}
	}
	staying := slices.DeleteFunc(c.groupLeases(), func(l *lease) bool { return slices.Contains(lost, l) })
	var kept, orphaned int // the shards of the staying members, and of the lost helpers
	var worked time.Duration
	for _, l := range staying {
		kept += r.participants[l.rank].Shards
	}
	left := c.workLeft(p.s.now)
	var shared time.Duration // the part of left in which the helpers would have owned shards
	for _, h := range lost {
		shared = max(shared, left-max(h.warmAt.Sub(p.s.now), 0))
		if h.hasBegun() && !p.s.now.Before(h.warmAt) {
			orphaned += r.participants[h.rank].Shards
			worked += h.runTime(p.s.now)
		}
	}
	if orphaned > 0 {
		// each is the fraction of all shards that each staying member takes over. Catching up is assumed to take no
		// longer than the lost helpers have worked.
		each := float64(orphaned) / float64((kept+orphaned)*len(staying))
		cost.catchUp = min(p.catchUpTime(c, each, left), worked)
	}
	// This estimate assumes equal devices. It is used only if no plan exists for the staying members.
	slowdown := float64(len(lost)) / float64(len(staying))
	if g := p.planWithDivision(j, devicesOf(staying), r); g != nil {
		slowdown = max(g.timeFraction/p.timeFractionOf(c)-1, 0)
	}
	cost.slowdown = clampDuration(float64(shared) * slowdown)
	return cost
}

// catchUpTime predicts how long a member needs to take over a further fraction of the proof's shards. The member
// extends the whole blocks of those shards, and computes the shards in the current step. It does not hash their earlier
// commitments again. left is the group's remaining time.
func (p *groups) catchUpTime(c *lease, fraction float64, left time.Duration) time.Duration {
	h := c.job.SplitProfile
	// wholeParts rounds fraction up to a multiple of 1/parts. extension and step are fractions of the time that one
	// device needs for the whole proof. 1 - Repeated - Extension is the work that is divided by shards.
	wholeParts := func(parts int) float64 { return math.Ceil(fraction*float64(parts)) / float64(parts) }
	extension := h.Extension * p.extendedFraction(c, left) * wholeParts(h.Blocks)
	step := (1 - h.Repeated - h.Extension) * commitFraction * wholeParts(1<<c.group.division.LogShards)
	return clampDuration(float64(c.device.predictRunTime(c.job)) * (extension + step))
}

// workLeft returns the time that the coordinator's group still needs. It adds the longest pause among the helpers,
// because the coordinator's clock kept running during that pause.
func (l *lease) workLeft(now time.Time) time.Duration {
	var paused time.Duration
	for _, h := range l.groupLeases()[1:] {
		paused = max(paused, h.pausedFor)
	}
	return l.timeLeft(now.Add(-paused))
}

// extendedFraction estimates the fraction of a block's extension that the group has computed so far, given its
// remaining time. The result is at least traceFraction.
func (p *groups) extendedFraction(c *lease, left time.Duration) float64 {
	// The divisor is the group's predicted time for the whole proof.
	return max(1-float64(left)/(float64(c.device.predictRunTime(c.job))*p.timeFractionOf(c)), traceFraction)
}

// costOfMove predicts the total delay of the groups that lose these helpers to the job receiver. The catch-up time
// always counts. The slowdown counts only for groups of that job's own tenant, because other tenants have no right to
// the devices.
func (p *groups) costOfMove(helpers []*lease, receiver *job) (delay time.Duration) {
	for i, h := range helpers {
		ofOtherGroup := func(l *lease) bool { return l.group != h.group }
		group := slices.DeleteFunc(slices.Clone(helpers), ofOtherGroup)
		if slices.Index(helpers, group[0]) < i { // This group was already counted at its first helper.
			continue
		}
		cost := p.costOfLosing(group...)
		delay += cost.catchUp
		if h.job.tenant == receiver.tenant {
			delay += cost.slowdown
		}
	}
	return delay
}

// isPauseCheaperThanRecall reports whether a pause of the given length delays a helper's group no more than a recall
// would. Pauses are expected to continue at their rate so far. Their total delay is therefore compared with the cost of
// losing as many helpers as are usually paused together.
func (p *groups) isPauseCheaperThanRecall(helper *lease, pause time.Duration) bool {
	c := helper.job.coordinator(helper.group)
	if c == nil {
		return false
	}
	others := slices.DeleteFunc(c.groupLeases()[1:], func(h *lease) bool { return h == helper })
	// paused sums the pauses of all helpers, and heldUp is the time in which at least one helper was paused. heldUp is
	// raised to longPartThreshold, because heartbeats measure shorter times too coarsely.
	paused, heldUp := helper.pausedFor, max(helper.stall.groupPausedFor, helper.pausedFor, longPartThreshold)
	var underWay time.Duration // A pause adds no delay while the group waits for another helper anyway.
	for _, h := range others {
		underWay = max(underWay, p.s.preemption.preemptorTimeLeft(h.device))
		paused += min(h.pausedFor, heldUp)
	}
	// together is the average number of helpers that were paused at the same time. It is rounded up, because the pauses
	// continue if fewer helpers are recalled.
	together := min(max(int(math.Ceil(float64(paused)/float64(heldUp)-pauseOverlapTolerance)), 1), len(others)+1)

	// delayed is the group's delay so far. This helper's pauses count in full. Those of other helpers count only in the
	// ratio of pause to the interval between barriers, because the other members work on until the next barrier, so
	// that brief pauses of different helpers do not add up.
	interval := float64(c.device.predictRunTime(c.job)) * p.timeFractionOf(c) / barrierCount
	delayed := helper.pausedFor + clampDuration(float64(helper.stall.groupPausedFor-helper.pausedFor)*min(float64(pause)/interval, 1))
	worked := max(helper.runTime(p.s.now)+helper.pausedFor-delayed, pause)
	// further extrapolates the delay so far to the group's remaining work.
	further := clampDuration(float64(max(c.workLeft(p.s.now), pause)) * float64(delayed) / float64(worked))
	// Compare this pause and the expected pauses with the loss of this helper and together-1 others.
	return max(pause-underWay, 0)+further <= p.costOfLosing(append(others[:together-1], helper)...).total()
}

// recordWastedTime updates group.wastedTime for a helper that is being recalled. It adds the helper's wasted time (the
// warm-up, and the catch-up that the recall causes), and subtracts its useful time. It starts from the value at the
// helper's join, so helpers that joined together count once.
//
// The group then normally admits only devices that have been free for as long as the wasted time (joinerIdleMin). One
// recall says little about the next, so the latest increase does not count yet.
func (p *groups) recordWastedTime(helper *lease) {
	stay := p.s.now.Sub(helper.grantedAt)
	useful := max(min(stay, p.s.now.Sub(helper.warmAt))-p.costOfLosing(helper).catchUp, 0)
	wasted := stay - useful
	r := helper.group
	r.wastedTime = max(helper.wastedTimeAtJoin+wasted-useful, 0)
	r.joinerIdleMin = min(helper.wastedTimeAtJoin, r.wastedTime)
}
