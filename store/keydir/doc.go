// Package keydir caches proving and verifying keys as files in one directory. Any key in it can be
// derived again. Keys are opaque bytes to this package, so the caller must interpret them and check
// their fingerprints. The command line uses this package, and several processes that prove or
// verify may share one directory.
//
// Invariants:
//
//   - A file that has a key's name is complete. It is written as a temporary file, synced and
//     then renamed.
//   - Every read verifies every byte against the file's digest (docs/formats/keydir.md). A damaged
//     file gives a typed error, and is never returned as a key.
//   - Files are deleted only by executing a garbage collection (GC) plan. A damaged file is
//     quarantined under another name. Files that this package did not name are never modified.
//   - Lengths are checked against limits and against the file size before any memory is allocated.
//
// The caller supplies the directory as an FS: OS is the FS of a real directory. A Dir is
// safe for concurrent use and starts no goroutines. If several callers request the same key at the
// same time, the first caller derives it and the others wait.
package keydir
