package storage

import "time"

const (
	// expiryPause is the time between two rounds of the loop.
	expiryPause = 500 * time.Millisecond
)

// raftCacheBytes bounds the cache of the Raft store, whose entries and snapshots are rarely read twice.
const raftCacheBytes = 16 << 20
