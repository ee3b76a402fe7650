// Package keycache is a node's index of its proving and verifying keys. It maps a name (family,
// variant, profile, hash and kind) or a fingerprint to an artifact. A key is derived once in a
// cluster, and other nodes fetch it from their peers. A node looks here first when it proves,
// verifies or serves a key to a peer. The subpackage lru keeps expanded keys in memory.
//
// Invariants:
//
//   - An entry is written after its artifact is complete and synced, and is found only while the
//     artifact exists.
//   - Reading a key verifies every byte, as for any artifact. A damaged key is reported once as
//     ErrCorrupt. After that it is reported as not found, so that it is fetched or derived again.
//   - An entry survives a crash once Put or Add has acknowledged it.
//   - This package never deletes an artifact. Blobs lists the artifacts that garbage collection
//     must keep.
//
// Keys are opaque bytes to this package. The caller, which knows their format, must check that a
// key has the fingerprint that its entry states.
//
// docs/formats/artifact.md specifies the format. The package starts no goroutines.
package keycache
