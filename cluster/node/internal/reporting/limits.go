package reporting

import "time"

const (
	// reportAgain is the pause before a failed report is retried.
	reportAgain = 300 * time.Millisecond
	// readinessPause is the time between two checks of a node that has reported that it is not ready.
	readinessPause = 50 * time.Millisecond
	// standingAfter is how many reports must fail before the node asks whether it was removed.
	standingAfter = 5
	// farewellTimeout limits the last report of a worker that shuts down.
	farewellTimeout = time.Second
	// reportedKeys limits the keys that a node may list in a report.
	reportedKeys = 4096
	// arrivalMax is how long after its election a leader waits for a node before it calls the node's state unknown.
	arrivalMax = 3 * Interval
	// arrivalPause is the time between two checks during that wait.
	arrivalPause = 100 * time.Millisecond
	// trustWaitMax is how long an answer waits for memory for the trust record. The whole report must take less than Interval.
	trustWaitMax = Interval / 4
	// runsMax limits the instances of one node that the leader remembers.
	runsMax = 8
	// returnsMax is how often an instance of 0.9.0 must report in turn with a later instance to count as running.
	returnsMax = 5
	// refusalsMax is how many refusals by a leader of 0.9.0 stop a node, if at most refusalPauseMax lies between them.
	refusalsMax, refusalPauseMax = 5, 10 * Interval
	// Interval is the time between two reports of a node to the leader.
	Interval = 2 * time.Second
)
