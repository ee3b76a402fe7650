package discovery

import "time"

const (
	// applyTimeout limits one call to another node.
	applyTimeout = 10 * time.Second
	// workerSeedsMax limits the workers that are tried as gossip seeds, after all voters.
	workerSeedsMax = 8
	// meetPause is the time between two checks whether gossip knows any other node.
	meetPause = 2 * time.Second
	// seekPause is the time between two searches for voters while there is no leader.
	seekPause = time.Second
	// keepPause is the time between two updates of the voters' addresses in the data directory.
	keepPause = 5 * time.Second
)
