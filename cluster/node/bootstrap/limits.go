package bootstrap

import "time"

const (
	// joinRetryTimeout is how long a join is retried while the cluster does not answer.
	joinRetryTimeout = 20 * time.Second
	// joinPause is the average pause between two attempts to join.
	joinPause = 200 * time.Millisecond
)
