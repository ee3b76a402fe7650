// Package lifecycle runs the background goroutines of a node, and records the fault that makes the
// node stop.
package lifecycle
