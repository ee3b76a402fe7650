package store

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestProbeSyncsAndChangesNoData(t *testing.T) {
	db, err := Open(Options{FS: vfs.NewMem(), Dir: "db"})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	contents := func() (all string) {
		if err := db.Scan(nil, nil, func(k, v []byte) error { all += string(k) + "=" + string(v); return nil }); err != nil {
			t.Fatal(err)
		}
		return all
	}
	before, syncs := contents(), db.Syncs()
	if err := db.Probe(); err != nil {
		t.Fatal(err)
	}
	if db.Syncs() <= syncs {
		t.Error("the probe did not sync the write-ahead log")
	}
	if after := contents(); after != before {
		t.Errorf("the store holds %q after the probe, want %q", after, before)
	}
}
