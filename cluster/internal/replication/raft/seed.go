package raft

import (
	"errors"
	"fmt"
	"io"

	hraft "github.com/hashicorp/raft"
)

// Seed is the state that a new log begins with, of a group that has a single voter.
type Seed struct {
	Stable    hraft.StableStore
	Snapshots hraft.SnapshotStore
	Server    Server
	Index     uint64 // of the last entry in the state
	Term      uint64 // of the group that the state comes from
	State     io.WriterTo
}

// currentTerm is the key under which the library keeps its term.
var currentTerm = []byte("CurrentTerm")

// Plant writes the seed to empty stores. A member that is opened on them goes on from there:
// it has a configuration, and needs no Bootstrap.
func Plant(s Seed) error {
	if err := checkName(s.Server.ID, s.Server.Address); err != nil {
		return err
	}
	switch list, err := s.Snapshots.List(); {
	case err != nil:
		return err
	case len(list) > 0:
		return errors.New("raft: the stores are not empty")
	case s.Index == 0:
		return errors.New("raft: the state has no log index")
	}
	c := Config{Bootstrap: []Server{s.Server}}
	sink, err := s.Snapshots.Create(hraft.SnapshotVersionMax, s.Index, max(s.Term, 1), c.bootstrap(), s.Index, nil)
	if err != nil {
		return err
	}
	if _, err := s.State.WriteTo(sink); err != nil {
		return errors.Join(fmt.Errorf("raft: writing the state: %w", err), sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	// Entries that follow must be of a later term than those that the state holds.
	return s.Stable.SetUint64(currentTerm, max(s.Term, 1))
}
