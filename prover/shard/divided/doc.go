// Package divided holds what a process keeps of a divided key between proofs.
//
// An ordinary proving key stores the whole LDE of the preprocessed columns and its Merkle tree. A divided key stores only
// the values, and its commitment is divided into shards like the commitment to the traces. Each participant extends its
// own cosets, and leaves them in the Cache for the next proof. Of the tree, the cache keeps only the level at which the
// shards end. A query hashes the few rows below its node of that level again.
//
// The compatibility promise does not cover this package. A Cache is safe for concurrent use.
package divided
