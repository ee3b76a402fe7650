// Package consensustest contains negative test cases for the consensus circuit. Each case is a
// complete set of traces for a false statement, as a competent attacker would make it. The attacker
// has the secret keys of the colluding validators, signs again, and recomputes everything that
// depends on the false value, so that as little as possible is inconsistent.
//
// Only tests use this package. Its own tests require the constraint check to catch each case at the
// place that the case names. The tests that cover all families also use it. It starts no
// goroutines.
package consensustest
