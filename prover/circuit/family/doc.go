// Package family proves and verifies the statements of the built-in families. A spec is the exact description of what
// must be proved.
//
//   - Prepare decodes a witness and identifies its variant.
//   - Make proves what a spec asks for, and Prepared.Prove proves a witness without a spec. Both supply the traces to an
//     engine.Job, which plans, admits and makes the proof. Help and Serve are their counterparts in a split proof.
//   - Predictor gives the dimensions of a spec's proof without keys. The dimensions list the plans.
//   - Verifier accepts a proof file only if each of its fields matches the spec and the verifier accepts the proof. The
//     file has no influence on how it is verified.
//
// The package uses no clock and no files, and no goroutine outlives a call. A proof sets the heap limit of the whole
// process and the pace of its garbage collector, so a process makes one proof at a time.
package family
