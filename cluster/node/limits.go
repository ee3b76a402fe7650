package node

import "time"

const (
	// upkeepPause is the time between two rounds of the loop.
	upkeepPause = 500 * time.Millisecond
	// expirePause is the time between two rounds that delete expired entries from the replicated
	// state.
	expirePause = 5 * time.Second
	// dataGoneGrace is how long a voter without its data directory waits to learn whether the other voters have lost theirs too.
	dataGoneGrace = 10 * time.Second
	// anchorPause is the time between two anchors of the audit logs.
	anchorPause = time.Minute
)
