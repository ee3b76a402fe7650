package datadir

import "path/filepath"

// Dir names what lies in a data directory.
type Dir string

func (l Dir) Identity() string { return filepath.Join(string(l), "identity") }

func (l Dir) Raft() string { return filepath.Join(string(l), "raft") }

func (l Dir) Data() string { return filepath.Join(string(l), "data") }

func (l Dir) MembershipFile() string { return filepath.Join(string(l), "member.json") }

func (l Dir) PeersFile() string { return filepath.Join(string(l), "peers.txt") }

func (l Dir) GossipKeysFile() string { return filepath.Join(string(l), "secrets", "gossip.keys") }

func (l Dir) StoreKeyFile() string { return filepath.Join(string(l), "secrets", "store.key") }

// RootFile is where the sealed root of a new cluster is put: to be moved to a safe place.
func RootFile(data string) string { return filepath.Join(data, "root.sealed") }

// LockFile is the file that a running node holds a lock on.
func LockFile(data string) string { return filepath.Join(Dir(data).Data(), "LOCK") }

// OperatorDir is where the first operator's identity is put when a cluster is founded.
func OperatorDir(data string) string { return filepath.Join(data, "operator") }

// RecoveryMarker marks a directory in which a recovery is under way.
func (l Dir) RecoveryMarker() string { return filepath.Join(string(l), "recovering") }
