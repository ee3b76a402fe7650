// Package definition reads and writes the three files that describe a proof of a user's own
// circuit: the definition, the statement and the traces (docs/formats/definition.md). The Rust
// crate sends the same bytes to the engine in local mode.
//
// A definition is read as a system.System, and a statement as a verifier.Statement, so verifying
// takes three calls:
//
//	s, err := definition.Decode(circuitFile)
//	statement, err := definition.DecodeStatement(statementFile, s)
//	err = verifier.VerifyBytes(s, statement, proof, definition.MaxProofBytes)
//
// If the definition has preprocessed values, engine.NewKey checks or computes their commitment.
//
// Every reader checks a size against its limit, and against the bytes that are left, before it
// allocates. No input makes a reader panic, and no error contains the value of a trace's cell.
// The package starts no goroutines.
package definition
