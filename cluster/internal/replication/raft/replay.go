package raft

import (
	"errors"
	"io"

	hraft "github.com/hashicorp/raft"
)

// Replay reads the stores of a member that is down: first its newest snapshot, if it has one,
// then the commands behind it. The last of those may not be committed.
func Replay(logs hraft.LogStore, snapshots hraft.SnapshotStore, state func(io.Reader) error, command func([]byte)) error {
	return replay(logs, snapshots, func(_ *hraft.SnapshotMeta, r io.Reader) error { return state(r) }, func(l *hraft.Log) error {
		if l.Type == hraft.LogCommand {
			command(l.Data)
		}
		return nil
	})
}

// ReplayInto is like Replay, but executes the snapshot and the entries on an empty machine.
func ReplayInto(logs hraft.LogStore, snapshots hraft.SnapshotStore, m Machine) error {
	s := &shim{user: m}
	return replay(logs, snapshots, s.replaySnapshot, s.replayEntry)
}

func (s *shim) replaySnapshot(meta *hraft.SnapshotMeta, r io.Reader) error {
	if err := s.user.Restore(r); err != nil {
		return err
	}
	s.StoreConfiguration(meta.ConfigurationIndex, meta.Configuration)
	return nil
}

func (s *shim) replayEntry(l *hraft.Log) error {
	switch l.Type {
	case hraft.LogCommand:
		if h, halted := s.user.Apply(l.Index, l.Data).(Halt); halted {
			return h.Err
		}
	case hraft.LogConfiguration:
		s.StoreConfiguration(l.Index, hraft.DecodeConfiguration(l.Data))
	}
	return nil
}

func replay(logs hraft.LogStore, snapshots hraft.SnapshotStore, state func(*hraft.SnapshotMeta, io.Reader) error, entry func(*hraft.Log) error) error {
	list, err := snapshots.List()
	if err != nil {
		return err
	}
	behind := uint64(0)
	if len(list) > 0 {
		meta, r, err := snapshots.Open(list[0].ID)
		if err != nil {
			return err
		}
		if err := errors.Join(state(meta, r), r.Close()); err != nil {
			return err
		}
		if continues, err := continuesSnapshot(logs, positionOf(meta)); err != nil || !continues {
			return err
		}
		behind = meta.Index
	}
	first, err := logs.FirstIndex()
	if err != nil {
		return err
	}
	last, err := logs.LastIndex()
	if err != nil {
		return err
	}
	for index := max(first, behind+1); index <= last && last > 0; index++ {
		var l hraft.Log
		switch err := logs.GetLog(index, &l); {
		case errors.Is(err, hraft.ErrLogNotFound): // a restored backup leaves a gap
			continue
		case err != nil:
			return err
		}
		if err := entry(&l); err != nil {
			return err
		}
	}
	return nil
}
