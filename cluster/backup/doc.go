// Package backup reads and writes the file that 'rpp-node cluster backup' creates. The file
// contains the replicated state, as cluster/raft encodes it, optionally followed by the blobs of
// the registered circuits and by the released proofs. docs/formats/raft-backup.md describes the format.
//
// The command line writes the file one proof at a time, and cluster recovery reads it. The reader
// returns a proof only if the proof matches its digest. The package starts no goroutines.
package backup
