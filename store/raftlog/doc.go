// Package raftlog stores the durable state of hashicorp/raft in a store.DB: the log, the term and
// vote, and the snapshots. Package cluster/internal/replication/raft opens one Log for each node, and passes it to
// raft.NewRaft as the LogStore, the StableStore and the SnapshotStore.
//
// Invariants:
//
//   - An acknowledged write survives a power failure. Every write that Raft waits for is one synced
//     batch.
//   - Each entry, stable value and snapshot has a checksum, which is verified on every read
//     (docs/formats/raftlog.md). Damage is reported as store.ErrCorrupt. Open reads the whole log,
//     because Raft would panic later if it could not read an entry. An entry that is being deleted
//     is not found, which is no damage.
//   - The entries are contiguous. Raft can leave a gap only after a snapshot that replaces the log.
//     In that case, the old entries are deleted in the batch that writes the first new entry. Log
//     deliberately does not implement MonotonicLogStore. With such a store, hashicorp/raft deletes
//     the whole log after it installs a snapshot, including the entries after the snapshot, but
//     continues to act as if it had those entries.
//   - A vote is written atomically with its term. hashicorp/raft writes the term first and then the
//     candidate (hashicorp/raft issue 661). A crash between the two writes would pair the new term
//     with the candidate of an older term, and Raft would vote for that candidate again without
//     checking its log. This package therefore delays writing the term until it has the candidate.
//     Raft sends no reply in between.
//   - A snapshot exists only when its record exists, and the record is written last. Open removes
//     the parts of an incomplete snapshot.
//
// After the store has stopped (store.ErrFailed), SetUint64 accepts a current term without writing
// it, because Raft would otherwise panic. This is safe: a term protects votes and entries, and a
// stopped log accepts neither. Everything that was acknowledged earlier is on disk with the term in
// which it was acknowledged.
//
// A Log is safe for concurrent use and starts no goroutines. Shut down Raft before closing the
// store.
package raftlog
