package jobs

import "time"

const (
	// watchPause is the time between two checks of a state that a caller waits for.
	watchPause = 250 * time.Millisecond
)
