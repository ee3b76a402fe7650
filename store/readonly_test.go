package store

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

// A copy of an open store's folder is what a crash leaves: its last writes are only in the write-ahead log.
func TestReadOnlyStoreReplaysItsLogAndRefusesWrites(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, crashed := t.TempDir(), t.TempDir()
	if _, err := OpenReadOnly(crashed, nil); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("an empty folder: %v", err)
	}
	db, err := Open(Options{Dir: dir})
	check(err)
	key := []byte{KeyspaceRaftLog, 1}
	b := db.NewBatch()
	b.Set(key, []byte("entry"))
	check(b.Commit(true))
	check(os.CopyFS(crashed, os.DirFS(dir)))
	check(db.Close())
	check(os.Remove(filepath.Join(crashed, "LOCK")))

	db, err = OpenReadOnly(crashed, nil)
	check(err)
	if value, err := db.Get(key); string(value) != "entry" {
		t.Errorf("the value is %q: %v", value, err)
	}
	b = db.NewBatch()
	b.Delete(key)
	if b.Commit(true) == nil || db.WriteFile("file", nil) == nil {
		t.Error("a write has succeeded")
	}
	check(db.Close())
	if _, err := os.Stat(filepath.Join(crashed, "LOCK")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the lock file was created: %v", err)
	}
}
