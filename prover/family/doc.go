// Package family proves and verifies the statements of the built-in families.
//
//   - Prepare decodes a witness and identifies its variant.
//   - Order is the proof of such a witness. It supplies the traces to an engine.Order, which plans, admits and makes the proof.
//   - Predictor gives the shape of a spec's proof without keys. The shape lists the plans.
//   - Verifier judges a proof file against a spec.
//
// This package is not promised. Package proving is its promised face, and has aliases of Keys, Verifier and Judgement, so the
// exported fields and methods of these types are promised too. It uses no clock and no files, and no goroutine outlives a call.
package family
