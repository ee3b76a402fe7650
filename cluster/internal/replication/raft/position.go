package raft

import (
	"errors"

	hraft "github.com/hashicorp/raft"
)

// Position identifies an entry of the log. Of two logs, the one whose last entry has the higher term, or else the
// higher index, contains every committed entry of the other.
type Position struct{ Term, Index uint64 }

// After reports whether a log that ends at p is more complete than a log that ends at other.
func (p Position) After(other Position) bool {
	return p.Term > other.Term || p.Term == other.Term && p.Index > other.Index
}

// includes reports whether a snapshot that ends at p includes an entry of a current leader. A snapshot is committed, so
// every later leader has the same entries up to its end. The terms only reveal a restore of a backup that no majority got.
func (p Position) includes(entry Position) bool {
	return entry == p || entry.Index < p.Index && entry.Term <= p.Term
}

func positionOf(s *hraft.SnapshotMeta) Position { return Position{s.Term, s.Index} }

// Storage is the log and the snapshots of a member.
type Storage interface {
	hraft.LogStore
	hraft.SnapshotStore
}

// ErrLogChanged means that a running member has compacted or overwritten the entries that were being read.
var ErrLogChanged = errors.New("raft: the log has changed while it was read")

// ReplayToEnd executes a member's newest snapshot and all later entries on an empty machine, whether they are committed
// or not, and returns the position of the last one. The member may be running. The position is zero for an empty log.
func ReplayToEnd(s Storage, m Machine) (end Position, _ error) {
	newest, err := newestSnapshot(s)
	if err != nil {
		return end, err
	}
	machine := &shim{user: m}
	if newest != nil {
		meta, r, err := s.Open(newest.ID)
		if err == nil {
			err = errors.Join(machine.replaySnapshot(meta, r), r.Close())
		}
		if now, _ := newestSnapshot(s); err != nil && now != nil && now.ID != newest.ID {
			return end, ErrLogChanged
		} else if err != nil {
			return end, err
		}
		end = positionOf(meta)
	}
	return machine.replayEntries(s, end)
}

func newestSnapshot(s hraft.SnapshotStore) (*hraft.SnapshotMeta, error) {
	list, err := s.List()
	if err != nil || len(list) == 0 {
		return nil, err
	}
	return list[0], nil
}

// replayEntries executes the entries after a position.
func (s *shim) replayEntries(logs hraft.LogStore, end Position) (Position, error) {
	last, err := logs.LastIndex()
	if err != nil || last <= end.Index {
		return end, err
	}
	before, err := readEntry(logs, last)
	if err != nil {
		return end, err
	}
	if continues, err := continuesSnapshot(logs, end); err != nil || !continues {
		return end, err
	}
	for end.Index < last {
		l, err := readEntry(logs, end.Index+1)
		if err != nil {
			return end, err
		}
		if err := s.replayEntry(l); err != nil {
			return end, err
		}
		end = Position{l.Term, l.Index}
	}
	// A new leader that overwrites any entry also overwrites or removes the last one.
	after, err := readEntry(logs, last)
	if err == nil && after.Term != before.Term {
		err = ErrLogChanged
	}
	return end, err
}

func readEntry(logs hraft.LogStore, index uint64) (*hraft.Log, error) {
	l := new(hraft.Log)
	err := logs.GetLog(index, l)
	if errors.Is(err, hraft.ErrLogNotFound) {
		err = ErrLogChanged
	}
	return l, err
}
