package storage

import (
	"testing"

	"rpp-node/cluster/config"
	"rpp-node/cluster/test/memorytable"
)

func TestCachesAreThoseOfTheManual(t *testing.T) {
	bytes := int64(config.Default().Store.Cache) + raftCacheBytes
	memorytable.Check(t, "caches of the two stores", bytes, bytes)
}
