// Package registered is what a cluster needs to prove a tenant's own circuit: the limits, the witness
// blob, the spec and the cost of a job, the prover's key, and the check of a proof file.
//
//   - Split cuts a definition file into its body and its values, and Open decodes the body within the limits.
//   - WitnessPieces makes the witness of a job without copying its traces.
//   - Prepare derives the spec and the cost of a stored job, and PrepareAttached those of a job whose
//     witness stays with its caller. The client and the leader both call them.
//   - Load makes the key with which a device proves.
//   - Verify decides whether a proof file is what a spec asks for.
//   - A Claim verifies a proof against a relying party's own definition and statement.
//
// A definition, a statement and traces are untrusted. The limits bound the memory and the time that
// they can take from a voter or a device. No error contains the value of a trace's cell.
// docs/formats/witness-registered.md describes the witness blob, and docs/reference/limits.md lists the limits.
//
// The package uses no clock and no files. No goroutine outlives a call.
package registered
