package keyring

import "time"

const (
	// applyTimeout limits one call to another node.
	applyTimeout = 10 * time.Second
)
