package store

import "strings"

// probeKey is never set. Deleting it writes to the write-ahead log and changes no data.
var probeKey = []byte{KeyspaceVersion, 0}

// Probe makes a small synced write that changes no data. It does not return while the disk is
// stalled, so the owner can notice a stall even when nothing else is written.
func (db *DB) Probe() error {
	b := db.NewBatch()
	b.Delete(probeKey)
	return b.Commit(true)
}

// Syncs counts the completed syncs of the write-ahead log. While the count rises, a Probe that
// has not returned is waiting behind other writes on a disk that still works.
func (db *DB) Syncs() uint64 { return db.gate.walSyncs.Load() }

func isWAL(name string) bool { return strings.HasSuffix(name, ".log") }
