// Package node assembles a running node from its parts and starts them in order. Open starts a
// voter or a worker from a data directory that package bootstrap has prepared. A voter also runs
// Raft, the replicated state machine and the leader's logic.
//
// This package has only the wiring and the start order. Each part has its own type and owns its locks.
// Package self declares the interfaces that most parts use, and a part's deps.go declares any others.
// No part imports this package. From the lowest layer to the highest, the parts are:
//
//	lifecycle                  the background goroutines, and the fault that stops the node
//	self, telemetry, storage   the node's settings, its metrics, and its Pebble stores with their expiry
//	view                       what the node knows about the cluster
//	peers, pki                 connections to other nodes, and certificates
//	commit, auditlog           the replicated log, and the node's own audit log
//	replica, verify            artifacts and the voters' receipts, and verification of proofs
//	devices, reporting         the CPUs and GPUs that prove, and each node's report to the leader
//	leadership, policy         which voter should lead, and the cluster settings
//	profiles                   CPU and heap profiles of nodes and devices
//	access, members            tokens and approvals, and membership with the gossip key
//	keyservice, circuits, jobs proving keys, tenants' own circuits, and jobs with their aggregations
//	incidents, backups         incident response, backup and restore
//	status                     health, history and the recorded load
//
// The parts are in the folder internal. Only commit and replica are in cluster/internal/replication,
// because the virtual-time tests run them too.
//
// Close stops the parts in the reverse order of their start, and returns when all of their
// goroutines have ended.
package node
