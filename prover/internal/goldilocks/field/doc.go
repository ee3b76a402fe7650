// Package field implements the Goldilocks field, p = 2^64 - 2^32 + 1, and its extensions of degree
// 2, 3 and 5, with the API of rpp-node/prover/field. The files that do not depend on the width of an
// element are generated copies of that package's files.
//
// Elements are canonical integers below p, and not in Montgomery form. That is also what Plonky3
// writes to proofs and transcripts, so both encodings are the same eight little-endian bytes.
//
// The element type is E for degree 2, and EWide for degrees 3 and 5.
//
// The package does not defend against timing side channels.
package field
