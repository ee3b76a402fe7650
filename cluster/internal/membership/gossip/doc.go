// Package gossip provides node discovery and failure detection. It tells each node which other
// nodes exist, which devices they have, and how busy and healthy they are.
//
// It wraps hashicorp/memberlist. Traffic is encrypted with the cluster's keyring and labelled with
// the cluster's ID. A fixed set of facts (Meta) is spread as memberlist's node metadata, and an
// opaque payload per node (NodeStatus) is exchanged by push/pull. Status reports, scheduling
// hints, address lookup and the Raft autopilot use this data.
//
// All gossip data is only a hint. Any holder of the gossip key can claim anything, so gossip never
// authorises an action. Leases, quarantine, membership and the release of proofs rely on the
// authenticated streams and on Raft.
//
// Invariants:
//
//   - A packet or stream without the right key and label never reaches this package.
//   - Data from peers is decoded strictly and within limits, and can at most replace their
//     earlier data. The number of members, the size of each and the total size are bounded.
//   - The callbacks that memberlist runs under its own locks only copy and enqueue.
//   - A keyring has at most two keys: the key in use, and the key that a rotation adds or removes.
//     The reason is that memberlist removes a key from the middle of a longer ring in place, which
//     races with decryption. The leader sends the steps of a rotation over mutual TLS, not through
//     gossip.
//
// docs/formats/gossip-meta.md describes the format.
//
// Besides memberlist's own goroutines, there is one for each of these tasks: merging the state
// that peers push, announcing a changed Meta, delivering events, reconnecting to lost members,
// resolving an advertised name again, and accepting streams. Each join or leave in progress also
// has one. Close waits for all of them.
package gossip
