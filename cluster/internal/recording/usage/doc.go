// Package usage records the load on a cluster and the performance of its devices. It produces the lines
// of a load recording (cluster/monitor/load) for capacity planning, and totals of the last minutes for status
// reports.
//
// In each term, the leader wraps the scheduler in a Recorder. The node stores the Recorder's lines in a
// Store.
//
// The Recorder passes the scheduler's results on unchanged, and no decision depends on the recorded
// data. Memory use is bounded even if the lines are never collected. The package starts no goroutines.
package usage
