// Package devices starts and runs the child processes that prove for a worker, one process for each
// device, and divides the machine's CPUs and memory among them. It implements 'rpp-node gpu' and
// the hidden 'rpp-node device'.
//
// A node uses GPU drivers only in child processes, so that a driver that crashes or hangs cannot
// stop the node.
package devices
