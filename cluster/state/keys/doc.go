// Package keys is a node's cache of the cluster's proving and verifying keys. It tracks which keys
// are registered in the replicated state and which of them this node holds, and downloads the
// missing keys.
//
// The leader derives each key once, and registers the digests of its two blobs through Raft. Every
// other node downloads the blobs in chunks from its peers. It checks the chunks against the blob's
// digest and the verifying key against its fingerprint. It also derives the verifying key itself,
// which takes milliseconds, and compares the two part by part. A malicious leader therefore cannot
// make other nodes accept proofs under a key of its choice. A proving key is checked where it is
// used.
//
// The node runs Follow. Voters request verifying keys, workers request proving keys, and the API
// requests coverage and preloading. Follow runs on its caller's goroutine. Each download and each
// derivation has its own goroutine, which exits when it is done.
//
// Tenants' registered circuits are kept apart from those keys, in Circuits. They are not listed for
// coverage or preloading, and a worker gets a circuit only under the lease of one of its jobs.
//
// An incomplete or damaged key is never served. Concurrent requests for a key share one download
// or derivation.
package keys
