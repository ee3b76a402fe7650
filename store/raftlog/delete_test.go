package raftlog

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"
)

// Pebble shows a deletion before its sync ends. A reader must not take that for damage.
func TestReadDuringADeletion(t *testing.T) {
	for name, change := range map[string]func(*Log) error{
		"a compaction":                 func(l *Log) error { return l.DeleteRange(1, 15) },
		"a conflict":                   func(l *Log) error { return l.DeleteRange(5, 20) },
		"an append after the snapshot": func(l *Log) error { return l.StoreLogs(entries(31, 32, 1)) },
	} {
		synctest.Test(t, func(t *testing.T) {
			var slow atomic.Bool
			db, l := openLog(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if slow.Load() && (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData) {
					time.Sleep(time.Second)
				}
				return nil
			})))
			defer db.Close()
			sink, err := l.Create(raft.SnapshotVersionMax, 30, 1, testConfiguration(), 1, nil)
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(l.StoreLogs(entries(1, 20, 1)), sink.Close()); err != nil {
				t.Fatal(err)
			}
			slow.Store(true)
			changed := make(chan error)
			go func() { changed <- change(l) }()
			synctest.Wait()
			if err := l.GetLog(10, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
				t.Errorf("%s: %v", name, err)
			}
			slow.Store(false)
			if err := <-changed; err != nil {
				t.Fatal(err)
			}
		})
	}
}
