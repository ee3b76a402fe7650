package scheduler

import "time"

// leaseClock measures a part that has begun. It stands still while the part is paused.
type leaseClock struct {
	start      time.Time     // as far as is known, and moved by the pauses
	predicted  time.Duration // how long the part should take in all
	paused     time.Duration // for guests
	earlier    time.Duration // how long it ran before start, by its worker's word
	blocked    time.Duration // for how long after start it has still waited for its GPU
	ageUnknown bool          // it was adopted while it ran, and no heartbeat has said for how long
}

func (c *leaseClock) startClock(start time.Time, predicted time.Duration) {
	c.start = start
	c.blocked = 0
	c.predicted = predicted
}

// addPause keeps a pause from making the part late or slow.
func (c *leaseClock) addPause(d time.Duration) {
	c.start = c.start.Add(d)
	c.paused += d
}

// stillBlocked records that the part has waited for its GPU until now. It becomes late meanwhile, so that other devices take its
// work, but the wait counts toward neither its time limit nor its device's rate.
func (c *leaseClock) stillBlocked(now time.Time) { c.blocked = now.Sub(c.start) }

// unblockedAt is the earliest time at which the part can really have begun.
func (c *leaseClock) unblockedAt() time.Time { return c.start.Add(c.blocked) }

// ranEarlier records the progress that an adopted part has made under earlier leases.
func (c *leaseClock) ranEarlier(d time.Duration) {
	c.earlier = d
	c.ageUnknown = false
}

// awaitAge is for a running part that has just been adopted.
func (c *leaseClock) awaitAge() { c.ageUnknown = true }

// long reports whether a begun part is known or predicted to take more than longPart.
func (c *leaseClock) long(now time.Time) bool { return max(c.predicted, c.ran(now)) > longPart }

// expectEnd replaces the prediction.
func (c *leaseClock) expectEnd(at time.Time) { c.predicted = c.ran(at) }

// remaining guesses how long a begun part still takes: one that is late is taken to need as
// long again as it is late.
func (c *leaseClock) remaining(now time.Time) time.Duration {
	left := c.predicted - now.Sub(c.start)
	return max(left, -left)
}

// slowness is how many times its prediction a begun part has run, at least 1.
func (c *leaseClock) slowness(now time.Time) float64 {
	return min(max(1, float64(now.Sub(c.start))/float64(max(c.predicted, 1))), 100)
}

// ran is how long a begun part has run, also under earlier leaders.
func (c *leaseClock) ran(now time.Time) time.Duration { return now.Sub(c.start) + c.earlier }

// left is like remaining, but knows what the part has done under earlier leaders.
func (c *leaseClock) left(now time.Time) time.Duration { return (c.predicted - c.ran(now)).Abs() }
