package datadir

import "testing"

func TestNoFiles(t *testing.T) {
	for _, c := range []struct {
		total, free uint64
		full        bool
	}{{0, 0, false}, {1 << 20, 1 << 19, false}, {1 << 20, 0, true}, {1 << 20, filesMin - 1, true}, {1 << 20, filesMin, false}} {
		if got := inodeShortage(c.total, c.free); (got != "") != c.full {
			t.Errorf("%d of %d inodes are free: %q", c.free, c.total, got)
		}
	}
}
