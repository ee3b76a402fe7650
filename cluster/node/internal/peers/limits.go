package peers

import "time"

const (
	// endedPause is the time between two checks for connections with expired certificates.
	endedPause = time.Second
	// removalsPause is the time between two checks for connections of removed members.
	removalsPause = 500 * time.Millisecond
	// statusTimeout is how long another node may take to answer a status request or to accept a
	// connection.
	statusTimeout = time.Second
	// hintsMax limits the addresses that are taken from gossip at a time.
	hintsMax = 8
	// applyTimeout limits one call to another node.
	applyTimeout = 10 * time.Second
	// workerSeedsMax limits the workers that are tried as gossip seeds, after all voters.
	workerSeedsMax = 8
	// meetPause is the time between two checks whether gossip knows any other node.
	meetPause = 2 * time.Second
	// seekPause is the time between two searches for voters while there is no leader.
	seekPause = time.Second
	// missingPause is the time between two searches while there is a leader, but a voter is missing.
	missingPause = 30 * time.Second
	// addressesPause is the time between two checks whether the voters have changed.
	addressesPause = 500 * time.Millisecond
	// keepPause is the longest time between two updates of the voters' addresses in the data directory.
	keepPause = 5 * time.Second
)
