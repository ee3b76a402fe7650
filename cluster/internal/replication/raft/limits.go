package raft

import "time"

// Limits. Each is hit by a test.
const (
	// EntryBytesMax bounds a command. The log carries ids, digests and counts.
	EntryBytesMax = 64 << 10
	// SnapshotBytesMax bounds the state of a backup. The log's store has the same limit, so every state that a member
	// can keep can be backed up.
	SnapshotBytesMax = 1 << 30
	// ServerCountMax bounds the members, voters and non-voters together.
	ServerCountMax = 32
	// NameBytesMax bounds an id and an address.
	NameBytesMax = 256
	// ConnCountMax bounds accepted connections: members × (pool + pipeline), with headroom.
	ConnCountMax = 8 * ServerCountMax

	// The election timeout is at least voteTimeFactor times as long as voters take to answer,
	// and at most electionGrowthMax times as long as configured.
	voteTimeFactor    = 4
	electionGrowthMax = 32

	connPoolCount = 3
	logCacheCount = 512
	pollInterval  = 5 * time.Millisecond
	// lifePause lies between two looks whether a silent peer has answered a heartbeat.
	lifePause = 20 * time.Millisecond
)
