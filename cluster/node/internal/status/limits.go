package status

import "time"

const (
	// statusPause is the time between two updates of the node's own health and figures.
	statusPause = time.Second
	// digestPause is the least time between two digests of the state.
	digestPause = time.Second
	// statusTimeout is how long another node may take to answer a status request or to accept a
	// connection.
	statusTimeout = time.Second
)
