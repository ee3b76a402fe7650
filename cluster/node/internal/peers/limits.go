package peers

import "time"

const (
	// endedPause is the time between two checks for connections with expired certificates.
	endedPause = time.Second
	// statusTimeout is how long another node may take to answer a status request or to accept a
	// connection.
	statusTimeout = time.Second
	// hintsMax limits the addresses that are taken from gossip at a time.
	hintsMax = 8
)
