// Package bundle makes one statement of many proofs: each child begins where the one before it ends
// (docs/formats/bundle.md). Children are ordinary proofs, made side by side; what links them is in
// their public values, and is checked natively.
//
// Called by the command line, by voters, and by prover/proof. Who verifies a child is handed in.
//
// Functions of their arguments; no goroutines; nothing panics, whatever the file.
package bundle
