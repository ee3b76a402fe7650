package raft

import hraft "github.com/hashicorp/raft"

// cache is the log as the library sees it, with the library's cache of the last entries.
type cache struct {
	*hraft.LogCache
	store     hraft.LogStore // below the cache
	snapshots hraft.SnapshotStore
}

func newCache(store hraft.LogStore, snapshots hraft.SnapshotStore) (cache, error) {
	c, err := hraft.NewLogCache(logCacheCount, store)
	return cache{c, store, snapshots}, err
}

// GetLog hides the cached entries that the store has dropped by itself, when it went on behind a snapshot.
func (c cache) GetLog(index uint64, log *hraft.Log) error {
	first, err := c.FirstIndex()
	switch {
	case err != nil:
		return err
	case first == 0:
		return c.placeholder(index, log)
	case index < first:
		return hraft.ErrLogNotFound
	}
	return c.LogCache.GetLog(index, log)
}

// placeholder stands in for an entry beyond the snapshot while the log is empty. The library remembers where a dropped
// log ended, and would refuse the leader's entries up to there if it could not compare them. No entry has the term 0,
// so the library finds a conflict, and stores the leader's entries.
//
// A placeholder is never applied, because a request commits only what it has compared (bridge.go). It is never sent,
// because the remembered end belongs to a log that lacks a committed entry, which wins no election.
func (c cache) placeholder(index uint64, log *hraft.Log) error {
	newest, err := newestSnapshot(c.snapshots)
	if err != nil {
		return err
	}
	if newest == nil || index <= newest.Index {
		return hraft.ErrLogNotFound
	}
	*log = hraft.Log{Index: index, Type: hraft.LogNoop}
	return nil
}
