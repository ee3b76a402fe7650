// Package lookup computes the layout of LogUp lookup arguments: which interactions of a table share
// a permutation column, how the buses of a batch are numbered, the resulting constraint degrees,
// and the bound that prevents multiplicities from overflowing the field (batch-stark and lookup in
// Plonky3; docs/formats/circuit.md).
//
// The constraint of a column f is U·f = V over all its tuples, where U is the product of the
// denominators and V = Σ count·Π(other denominators). Each table has a running sum of its columns,
// whose final value is the table's terminal. The terminals of a batch must add up to zero.
//
// The verifier (Eval), the prover and key derivation use this package. It starts no goroutines.
package lookup
