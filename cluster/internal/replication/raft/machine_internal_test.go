package raft

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	hraft "github.com/hashicorp/raft"
)

type emptyMachine struct{ Machine }

func (emptyMachine) Snapshot() (io.WriterTo, error) { return strings.NewReader(""), nil }
func (emptyMachine) Restore(io.Reader) error        { return nil }

// A member's own snapshot ends before a leader's snapshot is restored, or not at all.
func TestOwnSnapshotNeverEndsAfterARestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShim(emptyMachine{}, newGuard(&Config{}))
		early, _ := s.Snapshot()
		late, _ := s.Snapshot()
		if err := early.Persist(new(hraft.DiscardSnapshotSink)); err != nil {
			t.Fatal(err)
		}
		restored := make(chan error, 1)
		go func() { restored <- s.Restore(io.NopCloser(strings.NewReader(""))) }()
		synctest.Wait()
		if len(restored) > 0 {
			t.Error("the restore has overtaken a snapshot that is being stored")
		}
		early.Release()
		<-restored
		defer late.Release()
		if err := late.Persist(new(hraft.DiscardSnapshotSink)); !errors.Is(err, errStateReplaced) {
			t.Errorf("a state from before the restore is stored: %v", err)
		}
	})
}
