package expiry

import "time"

const (
	// upkeepPause is the time between two rounds of the loop.
	upkeepPause = 500 * time.Millisecond
)
