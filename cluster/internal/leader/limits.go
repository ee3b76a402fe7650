package leader

import "time"

const (
	// callsCount functions may wait for the loop.
	callsCount = 64
	// eventsCount changes of the state may wait for the loop; of more it reads all again.
	eventsCount = 4096
	// In each reviewPause, the loop looks for changes in at most reviewedJobsMax watched jobs.
	reviewPause     = 500 * time.Millisecond
	reviewedJobsMax = 128
	// helloTimeout is how long a session may take to say who it is.
	helloTimeout = 10 * time.Second
	// barrierPause lies between two attempts to catch up.
	barrierPause = 100 * time.Millisecond
)
