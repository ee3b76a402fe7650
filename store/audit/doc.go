// Package audit implements a node's audit log, which records who did what. The log is append-only
// and hash-chained: each record contains the digest of the previous record. The cluster's entry
// points append the actions that change members, roles, keys and releases. Auditors verify and
// export the log.
//
// Invariants:
//
//   - A record survives a crash once its Append has returned. Concurrent appends share one disk
//     sync, and so do the events of one AppendAll.
//   - Records are numbered from 1 without gaps, and their timestamps never decrease.
//   - Verify detects every record that was altered, deleted, added or moved, unless the hash chain
//     was recomputed. An attacker with write access to the disk can recompute the chain, or
//     truncate the log and restore an earlier head. VerifyAgainst detects this with an anchor,
//     which is a signed head that is stored elsewhere.
//   - Only Prune deletes records. It deletes the oldest records, and records that in the chain.
//
// docs/formats/audit.md specifies the format. The package starts no goroutines: when several
// callers append at the same time, one of them writes all their records. Only the process that
// opened a log writes to it.
package audit
