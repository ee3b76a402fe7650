// Package poll lets a test wait for a condition, with a deadline. Only tests import it. It works
// on the real clock and in the virtual time of testing/synctest.
//
// The condition is checked at once, then at growing intervals of at most 50 ms, and a last time
// at the deadline. On the real clock, a deadline only ends a test that hangs: choose a generous
// deadline, and do not use it to check speed.
package poll
