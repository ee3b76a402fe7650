// Package backups takes snapshots and backups of the replicated state, also of one voter without a leader, and restores
// a backup into a running cluster. Package bootstrap recovers a cluster that has lost a majority of its voters.
package backups
