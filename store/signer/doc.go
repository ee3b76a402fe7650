// Package signer keeps a durable counter of the leaves (one-time keys) that a hash-based signing
// key has used. A leaf must never sign more than one message, because a second signature
// compromises the key. A signer must therefore call Spend, and may let the signature leave the
// process only after Spend has returned nil.
//
// Invariants:
//
//   - A leaf that Spend has allowed stays used, even after a crash or a power failure. A leaf that
//     Spend refused, or whose Spend was interrupted by a crash, may also count as used. Skipped
//     leaves are harmless.
//   - Only one process at a time holds the counter of a key.
//   - A counter that was copied or restored from a backup may be too low. The package detects this
//     from the creation time of the file, which no tool can set. Open rejects such a counter. To
//     continue, call Begin with a first leaf that is known to be unused.
//
// The package cannot detect that the whole file system or machine was rolled back to an earlier
// state. It also cannot detect a counter that was moved away, replaced with Begin, and then moved
// back. A caller that has better information, such as the account's next leaf on the chain, should
// first spend all lower leaves.
//
// Wallets and validators use this package. A Leaves is safe for concurrent use and starts no
// goroutines.
package signer
