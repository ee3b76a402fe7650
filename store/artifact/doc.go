// Package artifact is a content-addressed store for immutable data: witnesses, proof files and
// keys. Each artifact is named by its BLAKE3-256 digest. Voters and workers store the artifacts
// that they make or receive, serve them to their peers in chunks, and fetch missing artifacts from
// their peers.
//
// Invariants:
//
//   - An artifact survives a crash once Put or Commit has acknowledged it. An incomplete artifact
//     is never served, because an artifact exists only through its record, which is written last.
//   - Every read verifies every byte that it returns. Damage is reported as ErrCorrupt, and the
//     artifact is quarantined. It is then reported as not found, so that it can be stored again.
//   - Equal data is stored once.
//   - Each witness is encrypted on disk with its own random data key, which is wrapped with the
//     node's store key. When a witness is deleted, its data key is deleted first. A plan then
//     erases that key from the database's logs and tables.
//   - A served artifact is deleted only by DropWitness, or by a garbage collection plan that was
//     saved beforehand. A plan never contains a pinned or referenced artifact.
//
// docs/formats/artifact.md specifies the format. A caller that waits for another caller's work
// on the same artifact waits on a channel. No lock is held during disk I/O.
package artifact
