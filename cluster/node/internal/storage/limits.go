package storage

import "time"

const (
	// expiryPause is the time between two rounds of the loop.
	expiryPause = 500 * time.Millisecond
)
