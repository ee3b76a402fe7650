// Package spec defines the spec, which is the exact description of a requested proof: the family
// and variant, the profile and Merkle tree hash, the chain, the key, the public values, and the
// digest of the witness. A spec has one canonical encoding (docs/formats/spec.md). The BLAKE3-256
// digest of that encoding is the job ID, so equal requests are the same job.
//
// All code that submits jobs, proves them or verifies their proofs uses this package. Values are
// plain data, and the package starts no goroutines.
package spec
