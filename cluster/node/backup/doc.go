// Package backup takes, checks and restores the file that 'rpp-node cluster backup' creates. The file contains the
// replicated state, as cluster/internal/replication/raft encodes it, optionally followed by the blobs of the registered circuits and by the
// released proofs. docs/formats/raft-backup.md describes the format.
//
// A [Draft] is a backup that is being taken. Its state comes from the leader ([Client.Begin]), or without a leader from
// the log of one running or stopped voter ([Client.BeginStale], [Stopped.Begin]). All three write the same format.
//
// The state names the digest and the size of every other file. [File.Check] uses them to authenticate those files, and
// to find the intact files behind a damaged place. Its [Report] is the input of a restore and of a recovery, so
// neither can skip the check. The package holds decoded states and at most one other file in memory. It encodes and
// decodes states as streams, and starts no goroutines.
package backup
