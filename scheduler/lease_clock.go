package scheduler

import "time"

// leaseClock is the stopwatch of a part, which is one device's work on a job under one lease. The scheduler reads it to
// predict when the device will be free, and to notice that the part is late. It is valid once the part has begun.
//
// The time since the start would be misleading in three cases, so the clock corrects for each:
//
//   - The part was paused for another job. start moves forward by the length of the pause.
//   - The part had to wait for a GPU that its device shares with other devices. blockedFor records the wait.
//   - A worker reconnected with the part, and the scheduler adopted it under a new lease. ranBeforeStart records the
//     running time that start does not cover.
//
// On a time axis:
//
//	|-- ranBeforeStart --|-- blockedFor --|--------------------|
//	                   start         unblockedAt              now
//	|------------------------ runTime -------------------------|
//
// For example, a part with a prediction of 10 s and a ranBeforeStart of 4 s gives these readings. Once a part is
// overdue, its estimated remaining time grows again.
//
//	now - start   runTime   timeLeft   remainingSinceStart   overrunFactor
//	3 s           7 s       3 s        7 s                   1
//	13 s          17 s      7 s        3 s                   1.3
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

// isLong reports whether a begun part is known or predicted to take more than longPartThreshold in all.
func (c *leaseClock) isLong(now time.Time) bool {
	return max(c.predicted, c.runTime(now)) > longPartThreshold
}

// setPredictedEnd changes the prediction so that the part is expected to end at the given time.
func (c *leaseClock) setPredictedEnd(at time.Time) { c.predicted = c.runTime(at) }

// timeLeft estimates how long the part still needs. An overdue part is assumed to need as long again as it is overdue.
func (c *leaseClock) timeLeft(now time.Time) time.Duration {
	return (c.predicted - c.runTime(now)).Abs()
}

// remainingSinceStart is like timeLeft, but ignores ranBeforeStart.
func (c *leaseClock) remainingSinceStart(now time.Time) time.Duration {
	left := c.predicted - now.Sub(c.start)
	return max(left, -left)
}

// overrunFactor returns the time since start divided by the prediction, clamped to the range from 1 to 100. The parts
// that are queued behind this part are expected to be slower by the same factor (predictFreeAt).
func (c *leaseClock) overrunFactor(now time.Time) float64 {
	return min(max(1, float64(now.Sub(c.start))/float64(max(c.predicted, 1))), 100)
}

// runTime returns how long the part has run, including its time under earlier leases.
func (c *leaseClock) runTime(now time.Time) time.Duration { return now.Sub(c.start) + c.ranBeforeStart }
