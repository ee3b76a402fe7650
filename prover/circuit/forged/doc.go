// Package forged makes forged verifying keys for tests. Each key differs from a genuine key in a
// single part, and so describes the built-in circuit incorrectly. All code that verifies proofs
// must reject each of these keys, regardless of its sender.
//
// Only tests use this package: the tests of keys, proof verification, key caches and commands. It
// starts no goroutines.
package forged
