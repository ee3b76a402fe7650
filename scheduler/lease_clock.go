package scheduler

import "time"

// leaseClock measures the running time of a part (one device's work on a job) against its prediction. It is valid once
// the part has begun, and stands still while the part is paused for another job.
//
// A lease is the scheduler's grant of a part to a device. A part that a reconnecting worker already had is adopted
// under a new lease, so it may have run before start:
//
//	|-- ranBeforeStart --|-- blockedFor --|--------------------|
//	                   start         unblockedAt              now
//	|------------------------ runTime -------------------------|
type leaseClock struct {
	start          time.Time     // the best known start, moved later by each pause
	predicted      time.Duration // how long the part should take in all
	pausedFor      time.Duration // the total time for which it was paused
	ranBeforeStart time.Duration // how long it ran before start, as its worker reports
	blockedFor     time.Duration // how long after start it still waited for a GPU that other devices share
	ageUnknown     bool          // it was adopted while it ran, and no heartbeat has said for how long
}

// startClock sets the start and the prediction, and forgets any earlier wait for the GPU.
func (c *leaseClock) startClock(start time.Time, predicted time.Duration) {
	c.start = start
	c.blockedFor = 0
	c.predicted = predicted
}

// addPause moves the start forward by a pause, so that the pause makes the part neither late nor slow.
func (c *leaseClock) addPause(d time.Duration) {
	c.start = c.start.Add(d)
	c.pausedFor += d
}

// markBlockedUntil records that the part has waited for its GPU until now. The wait can make the part late, so that
// other devices take its work. However, it counts towards neither the part's time limit nor its device's measured
// speed.
func (c *leaseClock) markBlockedUntil(now time.Time) { c.blockedFor = now.Sub(c.start) }

// unblockedAt returns the earliest time at which the part can really have begun.
func (c *leaseClock) unblockedAt() time.Time { return c.start.Add(c.blockedFor) }

// setRanBeforeStart records the progress that an adopted part has made under earlier leases.
func (c *leaseClock) setRanBeforeStart(d time.Duration) {
	c.ranBeforeStart = d
	c.ageUnknown = false
}

// markAgeUnknown records that a running part has just been adopted, so that ranBeforeStart is not known yet.
func (c *leaseClock) markAgeUnknown() { c.ageUnknown = true }

// isLong reports whether a begun part is known or predicted to take more than longPartThreshold.
func (c *leaseClock) isLong(now time.Time) bool {
	return max(c.predicted, c.runTime(now)) > longPartThreshold
}

// setPredictedEnd changes the prediction so that the part is expected to end at the given time.
func (c *leaseClock) setPredictedEnd(at time.Time) { c.predicted = c.runTime(at) }

// remainingSinceStart estimates how long the part still needs, ignoring ranBeforeStart. An overdue part is assumed to
// need as long again as it is overdue. For example, a part that was predicted to take 10 s has 3 s left after 7 s, and
// also after 13 s.
func (c *leaseClock) remainingSinceStart(now time.Time) time.Duration {
	left := c.predicted - now.Sub(c.start)
	return max(left, -left)
}

// overrunFactor returns the time since start divided by the prediction, clamped to the range from 1 to 100.
func (c *leaseClock) overrunFactor(now time.Time) float64 {
	return min(max(1, float64(now.Sub(c.start))/float64(max(c.predicted, 1))), 100)
}

// runTime returns how long the part has run, including its time under earlier leases.
func (c *leaseClock) runTime(now time.Time) time.Duration { return now.Sub(c.start) + c.ranBeforeStart }

// timeLeft is like remainingSinceStart, but takes the part's time under earlier leases into account.
func (c *leaseClock) timeLeft(now time.Time) time.Duration {
	return (c.predicted - c.runTime(now)).Abs()
}
