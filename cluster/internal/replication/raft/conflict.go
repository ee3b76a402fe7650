package raft

import hraft "github.com/hashicorp/raft"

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

// dropContradicted deletes the entries up to the end of the newest snapshot if the log has another entry there (Ongaro
// and Ousterhout, Raft, section 7). The library keeps them when it installs a snapshot. It would then refuse everything
// that follows the snapshot, and be sent the same snapshot again and again.
//
// The later entries stay, because the library caches the log's end. They conflict with the leader's next message, which
// replaces them.
func (b *bridge) dropContradicted() {
	newest, err := newestSnapshot(b.snapshots)
	if err != nil || newest == nil {
		return
	}
	var own hraft.Log
	if b.logs.GetLog(newest.Index, &own) != nil || own.Term == newest.Term {
		return
	}
	if first, err := b.logs.FirstIndex(); err == nil {
		_ = b.logs.DeleteRange(first, newest.Index) // If the entries remain, covers refuses to build on them.
	}
}
