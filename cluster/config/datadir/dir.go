package datadir

import "path/filepath"

// Dir is the path of a data directory. Its methods return the paths of the files and directories in it.
type Dir string

// Identity returns the directory of the private keys and certificates.
func (l Dir) Identity() string { return filepath.Join(string(l), "identity") }

// TrustFile holds a node's copy of the trust record.
func (l Dir) TrustFile() string { return filepath.Join(l.Identity(), "trust.bin") }

// Raft returns the directory of a voter's Raft log.
func (l Dir) Raft() string { return filepath.Join(string(l), "raft") }

// Data returns the directory of the store for artifacts and the audit log.
func (l Dir) Data() string { return filepath.Join(string(l), "data") }

// MembershipFile returns the file that holds the Membership.
func (l Dir) MembershipFile() string { return filepath.Join(string(l), "member.json") }

// PeersFile returns the file that lists the addresses through which a worker or a user joined.
func (l Dir) PeersFile() string { return filepath.Join(string(l), "peers.txt") }

// SettingsFile returns the file in which a voter of an earlier release has recorded which cluster settings were edited.
func (l Dir) SettingsFile() string { return filepath.Join(string(l), "settings.json") }

// LimitsFile returns the file with the own limits that a voter has kept from an earlier release.
func (l Dir) LimitsFile() string { return filepath.Join(string(l), "limits.json") }

// AppliedFile returns the file with the cluster settings that a node last knew to apply.
func (l Dir) AppliedFile() string { return filepath.Join(string(l), "applied.json") }

// InheritedFile returns the file with the cluster settings that a voter of an earlier release received when it joined.
func (l Dir) InheritedFile() string { return filepath.Join(string(l), "inherited.toml") }

// GossipKeysFile returns the file of the gossip keys.
func (l Dir) GossipKeysFile() string { return filepath.Join(string(l), "secrets", "gossip.keys") }

// StoreKeyFile returns the file of the key that encrypts stored witnesses.
func (l Dir) StoreKeyFile() string { return filepath.Join(string(l), "secrets", "store.key") }

// RecoveryMarker returns the file that exists while a recovery is in progress.
func (l Dir) RecoveryMarker() string { return filepath.Join(string(l), "recovering") }

// RootFile returns the path to which the sealed root of a new cluster is written. The operator should move the
// file to a safe place.
func RootFile(data string) string { return filepath.Join(data, "root.sealed") }

// LockFile returns the file that a running node locks.
func LockFile(data string) string { return filepath.Join(Dir(data).Data(), "LOCK") }

// OperatorDir returns the directory to which the first operator's identity is written when a cluster is founded.
func OperatorDir(data string) string { return filepath.Join(data, "operator") }
