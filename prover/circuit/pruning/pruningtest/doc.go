// Package pruningtest contains negative test cases for the pruning circuit. Each case is a complete
// set of traces for a false statement, as a competent attacker would make it. Everything that
// depends on the false value is recomputed, so that as little as possible is inconsistent.
//
// Only tests use this package. The tests of package pruning require the constraint check to catch
// each case. Other tests force the prover to prove each case anyway, and require the verifier to
// reject the proof. The package starts no goroutines.
package pruningtest
