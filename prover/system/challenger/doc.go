// Package challenger implements the Fiat-Shamir transcript. It has Plonky3's duplex challenger over
// Poseidon2 and its serialising challenger over Keccak-256, SHA-256 or BLAKE3 (challenger/src in
// Plonky3; docs/internals/protocol.md §6). Both implement one interface. Each call has a label, so that a
// recording of a run (a tape) can be read and compared.
//
// The prover and the verifier each use a Transcript, which is the only source of challenges. A
// Transcript is not safe for concurrent use. Only Grind starts goroutines. They only read the
// transcript, and they end before Grind returns.
package challenger
