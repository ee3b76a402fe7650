// Package votekey stores a validator's secret keys in files, and signs votes with them.
//
// A key is valid for one epoch of the chain. It consists of a Merkle tree of one-time signature
// keys, with one leaf for each duty of each slot, and a Merkle tree of VRF secrets. Both trees are
// derived from one seed, which the key file contains.
//
// A leaf never signs twice. The Signer first reserves the leaf in the cluster's Ledger, which
// grants each leaf to only one caller, even if several callers have copies of the key. The Signer
// then records the leaf on disk (store/signer), and only then signs. When a Signer is opened, it
// continues after the last leaf that the Ledger or the disk has recorded. The process may therefore
// be killed at any time, and the directory may be restored from a backup: some leaves may be
// skipped, but no leaf is used twice.
//
// A key is registered only by the call of Rotate that generated it. A key file that the cluster
// does not know is never registered, because the cluster may have forgotten which of its leaves
// were used.
//
// 'rpp-node validator vrf' calls the package. It starts no goroutines.
package votekey
