// Package history keeps the last hour of a cluster's queue, latency and refusal statistics in memory,
// for the console's charts.
//
// The leader takes samples at a fixed interval. The other voters copy them, so that the history
// survives an election. A node calls the package from its background loops and its API. A Keeper has
// its own lock, starts no goroutine and does no I/O. It never holds more than SamplesMax samples,
// even if clocks or peers are wrong.
package history
