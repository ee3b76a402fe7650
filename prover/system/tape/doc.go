// Package tape reads the recorded Fiat-Shamir transcripts of the test vectors, and compares a run
// of this project's challenger with them, message by message. It also defines the names of the
// vectors' configurations, and parses their field elements and digests.
//
// Only tests import this package. It imports package challenger, so the tests of challenger and of
// its dependencies must be external test packages to use it. It starts no goroutines.
package tape
