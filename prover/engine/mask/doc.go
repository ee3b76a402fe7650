// Package mask derives the masks and salts of a hiding proof (docs/internals/protocol.md, "Masks").
//
// Every mask is a function of a secret seed, of the digests of the proof's inputs, and of the mask's
// position. Shards and retries therefore compute the same masks in any order, and a seed that is
// used again with other inputs gives unrelated masks. The package does not draw the seed: the caller
// takes it from the operating system.
//
// A Source is safe for concurrent use. The package starts no goroutines.
package mask
