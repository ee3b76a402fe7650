// Package attack tries to get proofs of forged quorums accepted, to test that they are rejected.
// The attacker has a prover that does not check the witness, the public circuit keys, and a witness
// in which every value that depends on the forgery has been recomputed. The attacker's proofs are
// checked by the same verifier that voters and clients use.
//
// Package harness calls it. An Attacker must be used by only one goroutine.
package attack
