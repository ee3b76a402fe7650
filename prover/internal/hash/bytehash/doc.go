// Package bytehash computes the hashes over bytes that a user's circuit may choose: Keccak-256,
// SHA-256 (FIPS 180-4) and BLAKE3 (O'Connor, Aumasson, Neves and Wilcox-O'Hearn, 2020). Package
// merkle builds its byte suites on it, and package challenger its byte transcripts.
//
// Words stand for their bytes in little-endian order, both in messages and in digests.
//
// Keccak-256 is forwarded to package keccak. The other two hashes have blocks of 16 words and a
// chaining value of 8 words, so one driver feeds their kernels with a group of 8 or 16 messages of
// equal length. The command internal/gen generates the assembly.
//
//	kernel set      SHA-256                            BLAKE3
//	AVX2            SHA-NI if present, otherwise AVX2  AVX2
//	AVX-512         SHA-NI if present, otherwise AVX2  AVX-512, or AVX2 for fewer than 16 messages
//	all others      crypto/sha256                      github.com/zeebo/blake3
//
// The libraries also hash single messages. Go cannot preempt assembly, so one call of a kernel
// takes at most 16 blocks of each message. The package has no state and starts no goroutines.
package bytehash
