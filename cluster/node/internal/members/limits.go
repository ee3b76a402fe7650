package members

import "time"

const (
	// fleetPause is the time between two checks for workers that are gone.
	fleetPause = time.Second
	// successorPause is the time between two checks for the new leader after a transfer.
	successorPause = 5 * time.Millisecond
	// reportPause is the time between two checks for a new report of a successor.
	reportPause = 50 * time.Millisecond
	// statusTimeout is how long another node may take to answer a status request or to accept a
	// connection.
	statusTimeout = time.Second
	// applyTimeout limits one call to another node.
	applyTimeout = 10 * time.Second
)
