// Package divided holds what a process keeps of a divided key between proofs.
//
// An ordinary proving key stores the whole LDE of the preprocessed columns and its Merkle tree. A divided key stores only
// the columns' values. Their LDE is divided into shards (ranges of rows), like that of the traces. Each process that
// takes part in a proof extends the cosets of its own shards, and leaves them in the Cache for the next proof.
//
// The cache keeps only the levels of the Merkle tree at which the shards' hashing has ended. To answer a query, the
// prover finds the node of such a level above the queried row, and hashes the few rows below that node again.
//
// The compatibility promise does not cover this package. A Cache is safe for concurrent use.
package divided
