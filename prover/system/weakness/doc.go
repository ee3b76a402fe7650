// Package weakness names the properties of a user's circuit that can leak a witness or prove a false statement, and
// has the error that refuses them. key.Weaknesses finds them, and docs/reference/circuit-checks.md explains each.
//
// A prover refuses [Leaks]. A verifier refuses [Unsound] and a proof below its security floor. A key and a check refuse all
// three. A user can accept a weakness by its name, which accepts no other weakness.
package weakness
