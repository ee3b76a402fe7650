// Package verify verifies proofs on a node: before a voter signs a receipt, before it serves a
// released proof that it has not verified yet, and when a client asks for a verdict on a file.
package verify
