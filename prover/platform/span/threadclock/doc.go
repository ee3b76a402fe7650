// Package threadclock reads the CPU time of the calling thread, which other programs on the machine
// do not advance. Commands and tests pass it to span.Record. No package that makes a proof imports it.
package threadclock
