package reports

import "time"

const (
	// Interval is the time between two reports of a node to the leader.
	Interval = 2 * time.Second
)
