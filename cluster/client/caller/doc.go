// Package caller calls a cluster with the identity in a directory. It is the client side of the
// API, which the commands, the Rust crate's engine and the public package cluster/client use.
//
// A Caller may stay open for any time. It renews its certificate and follows the files of its
// directory (renewal.go). It queues its calls below the cluster's limits for one caller, and leaves
// a voter that is frozen or slow (see api.ClientConfig).
//
// A Caller sends tokens and witnesses to voters only, and learns new voters from their answers. The
// exception is the witness of an attached job, which goes to the worker that the leader names. A
// Caller does not trust the cluster's results: it computes the job ID of each submission and the root
// of each aggregation itself, and verifies each proof that it fetches. It has no items, so it does not
// check the leaves of an aggregate. No download counts as fetched until its user calls Caller.ConfirmFetched.
//
// The package must not depend on the stores, Raft or gossip. The import policy checks that.
package caller
