// Package node assembles a running node from its parts and starts them in order. Open starts a
// voter or a worker from a data directory that package bootstrap has prepared. A voter also runs
// Raft, the replicated state machine and the leader's logic.
//
// This package has only the wiring and the start order. Each part has its own type, owns its locks,
// and declares in its deps.go the methods that it needs from other parts. No part imports this
// package. From the lowest layer to the highest, the parts are:
//
//	self, telemetry, storage   the node's settings, its metrics and its Pebble stores
//	view                       what the node knows about the cluster
//	pki, peers, discovery      certificates, connections to other nodes, and finding those nodes
//	commit, auditlog           the replicated log, and the node's own audit log
//	replica, verify, receipts  artifacts, verification of proofs, and the voters' signatures
//	devices                    the CPUs and GPUs that prove
//	access, members, keyring   tokens and approvals, membership, and the gossip key
//	keyservice, jobs           proving keys and jobs
//	circuits, aggregates       tenants' own circuits, and the aggregation of proofs
//	incidents, backups         incident response, backup and restore
//	expiry, capacity           deletion of expired data, and the recorded load
//	status, reports, reporting health, and each node's report to the leader
//
// The parts are in the folder internal. Only commit, replica and receipts are in cluster/internal,
// because the virtual-time tests run them too.
//
// Close stops the parts in the reverse order of their start, and returns when all of their
// goroutines have ended.
package node
