// Package container reads and writes proof files. A proof file is a versioned envelope that
// contains a proof and its description: the family, variant, key fingerprint, profile, chain, table
// heights and public values. The file ends with a digest of its content. The proof inside has
// Plonky3's encoding, byte for byte.
//
// docs/formats/container.md specifies the format. The package starts no goroutines.
package container
