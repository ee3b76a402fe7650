// Package pipe is the engine of the Rust crate: the server behind `rpp-node pipe`, which proves for
// the process that started it, or hands the work to a cluster (docs/formats/pipe.md).
//
// Serve reads the control socket and starts one goroutine for each call. A call has a second
// goroutine, which notices that the client has gone. Calls share only the caches of keys and circuits,
// and the connection to the cluster. Traces leave the machine only in a request to submit, and never
// those of a hiding circuit. No trace is written to a file, and no message contains the value of
// a trace's cell, a seed or a mask.
package pipe
