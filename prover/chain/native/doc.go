// Package native has the digests, hashes and integers of the built-in chain, as they are computed outside a circuit.
//
// The other packages of the chain are built on it. Package gadget has the tables that prove these functions, and explains
// where each hash may be used. The circuits use the same names in package gadget, so the chain and the circuits
// hash in the same way.
// Only a Loop starts goroutines, and they end before it returns.
package native
