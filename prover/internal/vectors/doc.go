// Package vectors reads the protocol's test vectors in prover/testdata/vectors, which were
// generated with Plonky3 commit 5dc50e51436a811c62443e336f766015fecc9217. Only tests import this
// package. It caches nothing.
package vectors
