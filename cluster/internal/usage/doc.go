// Package usage keeps what a cluster is asked for and what its devices make of it: as lines of
// cluster/load for planners, and as sums of the last minutes for status.
//
// A leader has a Recorder around the scheduler of each term; the node takes its lines to a Shelf.
//
// No goroutines. What always holds: the scheduler's answers pass unchanged, and nothing is decided
// by what is kept here; memory is bounded whether or not anybody takes the lines.
package usage
