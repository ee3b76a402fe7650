// Package load reads and writes load recordings in the format rpp-load-1 (docs/formats/load.md). A
// recording lists the jobs that a cluster received, the devices that it had, and how long they
// took. Leaders write the lines (cluster/internal/recording/usage), and 'rpp-node capacity' reads them.
//
// A recording contains no witnesses, job IDs or tenant names. Every number is checked against its
// bounds when it is read. The package has only pure functions and starts no goroutines.
package load
