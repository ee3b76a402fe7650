package raft

import hraft "github.com/hashicorp/raft"

// cache is the library's cache of the log's last entries, but for those that the log no longer
// has: it drops the old ones when it goes on behind a snapshot, of which the library's does
// not know.
type cache struct{ *hraft.LogCache }

func newCache(l hraft.LogStore) (cache, error) {
	c, err := hraft.NewLogCache(logCacheCount, l)
	return cache{c}, err
}

func (c cache) GetLog(index uint64, log *hraft.Log) error {
	first, err := c.FirstIndex()
	if err != nil {
		return err
	}
	if first == 0 || index < first {
		return hraft.ErrLogNotFound
	}
	return c.LogCache.GetLog(index, log)
}
