package raft

import (
	"errors"

	hraft "github.com/hashicorp/raft"
)

// A deposed leader keeps entries that were never committed, and its successor must find the last entry that both have.
// The library steps back by one entry for each round trip, and starts again after every election. If the majority needs
// that follower, nothing commits during the search, and on a lossy link the search may never end.
//
// The leader therefore steps back by a whole message. The next message then has all the skipped entries, so the
// follower finds the first conflict by itself, even if its own snapshot ends among them (bridge.go).

// AppendEntries implements the library's Transport. After a refusal, the library resumes at LastLog+1 at the latest.
func (b *bridge) AppendEntries(id hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	if err := b.contacts.AppendEntries(id, to, req, resp); err != nil || !conflicts(req, resp) {
		return err
	}
	// A step past the leader's first entry would send a whole snapshot, which the follower may not need.
	if first, err := b.logs.FirstIndex(); err == nil {
		resp.LastLog = max(first, req.PrevLogEntry-min(b.entriesMax, req.PrevLogEntry))
	}
	return nil
}

// conflicts reports whether a follower has refused a request because its entry at PrevLogEntry differs or was compacted.
func conflicts(req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) bool {
	return !resp.Success && resp.NoRetryBackoff && resp.Term == req.Term && req.PrevLogEntry > 0 && resp.LastLog >= req.PrevLogEntry
}

// continuesSnapshot reports whether a log belongs to the history that a snapshot ends. It does not if it ends before
// the snapshot, or has another entry at the snapshot's end (Ongaro and Ousterhout, Raft, section 7).
func continuesSnapshot(logs hraft.LogStore, snapshot Position) (bool, error) {
	var own hraft.Log
	if err := logs.GetLog(snapshot.Index, &own); !errors.Is(err, hraft.ErrLogNotFound) {
		return own.Term == snapshot.Term, err
	}
	// Version 0.9.0 kept the entries of another history that lay beyond the snapshot. A lower term reveals them.
	if err := logs.GetLog(snapshot.Index+1, &own); !errors.Is(err, hraft.ErrLogNotFound) {
		return own.Term >= snapshot.Term, err
	}
	last, err := logs.LastIndex()
	return last == 0 || last >= snapshot.Index, err
}

// dropReplaced deletes the whole log unless it continues a snapshot. The library would keep it. As a follower, it would
// then refuse everything that follows the snapshot, and be sent the same snapshot again and again. As a leader, it would
// send entries as committed that never were.
func (c cache) dropReplaced(snapshot Position) error {
	if continues, err := continuesSnapshot(c.store, snapshot); continues || err != nil {
		return err
	}
	first, err := c.FirstIndex()
	if err != nil {
		return err
	}
	last, err := c.LastIndex()
	if err != nil {
		return err
	}
	return c.DeleteRange(first, last)
}

// dropReplacedAtStart is for a process that has ended right after it stored a leader's snapshot.
func (c cache) dropReplacedAtStart() error {
	newest, err := newestSnapshot(c.snapshots)
	if err != nil || newest == nil {
		return err
	}
	return c.dropReplaced(positionOf(newest))
}

// replacingSnapshots drops a replaced log as soon as a snapshot is complete. For a leader's snapshot, that happens in the
// library's main loop, so no election or compaction comes in between.
type replacingSnapshots struct {
	guardedSnapshots
	logs cache
}

func (s replacingSnapshots) Create(version hraft.SnapshotVersion, index, term uint64, c hraft.Configuration, configurationIndex uint64, t hraft.Transport) (hraft.SnapshotSink, error) {
	sink, err := s.guardedSnapshots.Create(version, index, term, c, configurationIndex, t)
	if err != nil {
		return nil, err
	}
	return replacingSink{sink, s.logs, Position{term, index}}, nil
}

type replacingSink struct {
	hraft.SnapshotSink
	logs cache
	end  Position
}

func (s replacingSink) Close() error {
	if err := s.SnapshotSink.Close(); err != nil {
		return err
	}
	return s.logs.dropReplaced(s.end)
}
