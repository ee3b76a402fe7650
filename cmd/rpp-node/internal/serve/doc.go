// Package serve implements the commands that create and run nodes: init, join, start, worker, dev,
// preflight and recover. It merges the configuration file with the flags, and drains a node when it
// receives a signal.
package serve
