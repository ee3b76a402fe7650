// Package verify verifies proofs on a node: before a voter signs a receipt, before it serves a
// released proof that it has not verified yet, and when a client asks for a verdict on a file.
//
// The Catalog finds the circuit of a job of any kind, so release, serving, incidents and disputes take
// one path. It decides nothing about access: its callers have found the job in the replicated state.
//
// A FairQueue shares the slots for verification, or for other expensive work, among tenants. The node's
// own work comes first, and waiting tenants are served round-robin.
package verify
