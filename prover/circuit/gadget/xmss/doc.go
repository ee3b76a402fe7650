// Package xmss verifies the signatures of prover/chain/signature in a circuit, one signature for
// each row of the calling table.
//
// A family's table passes Width of its columns and a flag to Verify. Verify returns expressions for
// the key, the message, the leaf number and the digest of the signature. The table must bind these
// to its own values, such as the key in an account record and the hash of a transaction. The
// table's trace generator calls Recorder.Fill for the same columns. The circuit must also include
// Chains, path.Table or path.UpdateTable, gadget.P2 and gadget.Range8. Traces are generated in this
// order: the Recorder's trace, the path trace, and then the traces of P2 and Range8.
//
// A signature costs RunRows rows of Chains (whose height is a power of two, at least RunRows),
// signature.Depth + 1 rows of the path table, signature.Depth + 1 rows of P2, and one byte lookup.
//
// The caller must check that no leaf signs two messages. Recorders are not safe for concurrent use.
// Parallel work runs in a gadget.Loop.
package xmss
