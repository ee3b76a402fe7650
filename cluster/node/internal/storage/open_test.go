package storage

import (
	"testing"

	"rpp-node/cluster/config"
	"rpp-node/store"
)

func TestZeroKeepsNoSpaceFree(t *testing.T) {
	for settings, want := range map[config.Store]uint64{{}: 1, {MinFree: 4096}: 4096} {
		db, err := store.Open(store.Options{Dir: t.TempDir(), Headroom: headroom(settings)})
		if err != nil {
			t.Fatal(err)
		}
		space, err := db.Space()
		if err != nil || space.KeptBytes != want {
			t.Errorf("with min_free = %d and min_free_share = 0, %d bytes are kept free, want %d (error: %v)", settings.MinFree, space.KeptBytes, want, err)
		}
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	}
}
