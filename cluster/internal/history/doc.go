// Package history keeps the last hour of a cluster's queue, latency and refusals in memory, for the console's plots.
//
// The leader takes a sample at a fixed pace, and the other voters copy its samples, so that the history
// outlasts an election. A node calls it from its loops and its API. A Keeper has its own lock, starts no
// goroutine and does no I/O. It never holds more than SamplesMax samples, whatever clocks and peers say.
package history
