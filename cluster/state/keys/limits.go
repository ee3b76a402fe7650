package keys

import "time"

const (
	// decodedBytes bounds the verifying keys that are kept decoded, and decodedFactor is
	// how much larger than its encoding one is taken to be.
	decodedBytes  = 16 << 20
	decodedFactor = 4
	// unstoredBytes bounds the keys that a node with a full disk keeps in memory between jobs.
	unstoredBytes = 256 << 20
	// systemsBytes bounds the registered circuits that a voter keeps decoded (see systemBytes). The largest circuit fits.
	systemsBytes = 80 << 20
	// leasedBytes bounds the blobs of registered circuits that a worker keeps in memory. Each blob
	// counts leasedOverheadBytes more than its size, which also bounds their number.
	leasedBytes         = 128 << 20
	leasedOverheadBytes = 64 << 10
	// followPause lies between two looks at what is held, retryPause if one failed.
	followPause = 10 * time.Second
	retryPause  = time.Second
	// heldFor is how long a key that was there is taken to be there still, heldCount how
	// many such keys are remembered.
	heldFor   = followPause
	heldCount = 64
)
