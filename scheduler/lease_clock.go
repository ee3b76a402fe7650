package scheduler

import "time"

// leaseClock measures a part that has begun. It stands still while the part is paused.
type leaseClock struct {
	start          time.Time     // as far as is known, and moved by the pauses
	predicted      time.Duration // how long the part should take in all
	pausedFor      time.Duration // for guests
	ranBeforeStart time.Duration // how long it ran before start, by its worker's word
	blockedFor     time.Duration // for how long after start it has still waited for its GPU
	ageUnknown     bool          // it was adopted while it ran, and no heartbeat has said for how long
}

func (c *leaseClock) startClock(start time.Time, predicted time.Duration) {
	c.start = start
	c.blockedFor = 0
	c.predicted = predicted
}

// addPause keeps a pause from making the part late or slow.
func (c *leaseClock) addPause(d time.Duration) {
	c.start = c.start.Add(d)
	c.pausedFor += d
}

// markBlockedUntil records that the part has waited for its GPU until now. It becomes late meanwhile, so that other devices take its
// work, but the wait counts toward neither its time limit nor its device's rate.
func (c *leaseClock) markBlockedUntil(now time.Time) { c.blockedFor = now.Sub(c.start) }

// unblockedAt is the earliest time at which the part can really have begun.
func (c *leaseClock) unblockedAt() time.Time { return c.start.Add(c.blockedFor) }

// setRanBeforeStart records the progress that an adopted part has made under earlier leases.
func (c *leaseClock) setRanBeforeStart(d time.Duration) {
	c.ranBeforeStart = d
	c.ageUnknown = false
}

// markAgeUnknown is for a running part that has just been adopted.
func (c *leaseClock) markAgeUnknown() { c.ageUnknown = true }

// isLong reports whether a begun part is known or predicted to take more than longPartThreshold.
func (c *leaseClock) isLong(now time.Time) bool {
	return max(c.predicted, c.runTime(now)) > longPartThreshold
}

// setPredictedEnd replaces the prediction.
func (c *leaseClock) setPredictedEnd(at time.Time) { c.predicted = c.runTime(at) }

// remainingSinceStart guesses how long a begun part still takes: one that is late is taken to need as
// long again as it is late.
func (c *leaseClock) remainingSinceStart(now time.Time) time.Duration {
	left := c.predicted - now.Sub(c.start)
	return max(left, -left)
}

// overrunFactor is how many times its prediction a begun part has run, at least 1.
func (c *leaseClock) overrunFactor(now time.Time) float64 {
	return min(max(1, float64(now.Sub(c.start))/float64(max(c.predicted, 1))), 100)
}

// runTime is how long a begun part has run, also under earlier leaders.
func (c *leaseClock) runTime(now time.Time) time.Duration { return now.Sub(c.start) + c.ranBeforeStart }

// timeLeft is like remaining, but knows what the part has done under earlier leaders.
func (c *leaseClock) timeLeft(now time.Time) time.Duration {
	return (c.predicted - c.runTime(now)).Abs()
}
