// Package key defines verifying keys. A verifying key contains everything that determines whether a
// proof of a family is valid. It has one canonical encoding, and the BLAKE3-256 digest of that
// encoding is the key's fingerprint. A STARK key needs no trusted setup: anyone can derive it from
// the circuit and compare.
//
// This package has what a verifier needs: the key type, its encoding and fingerprint, the seed of
// the transcript, the key's security level, the weaknesses of a circuit, and the check that a key matches a circuit. That check
// recomputes everything from the circuit, including the commitment to the preprocessed columns, so
// a loaded key is never compared with itself. Package prover/circuit/derive, which depends on the circuits,
// creates keys.
//
// Values are immutable after construction. Commitments are cached for the life of the process. No
// goroutine outlives a call.
package key
