package stretch

import "time"

// Factor multiplies the timeouts. It is set before the first node starts, and never changes afterwards.
var Factor = 1

// Timeout returns the timeout that applies in this process.
func Timeout(usual time.Duration) time.Duration { return usual * time.Duration(Factor) }

// Setting returns the timeout that applies for a configured value. A value above the default has been lengthened
// already, so it is raised only as far as the default is.
func Setting(configured, byDefault time.Duration) time.Duration {
	return max(configured, Timeout(min(configured, byDefault)))
}
