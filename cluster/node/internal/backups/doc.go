// Package backups takes snapshots and backups of the replicated state, and restores a backup into a
// running cluster. Package bootstrap recovers a cluster that has lost every voter.
package backups
