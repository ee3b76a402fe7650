// Package ledgertest contains negative test cases for the transaction and state circuits. Each case
// is a complete set of traces for a false statement, as a competent attacker would make it. The
// attacker owns every key, can sign anything, keeps an account tree that contains the false values,
// and recomputes everything that depends on them.
//
// Only tests use this package. Its own tests require the constraint check to catch each case. The
// tests that cover all families also use it. It starts no goroutines.
package ledgertest
