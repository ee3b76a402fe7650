// Package pipe is the engine of the Rust crate: the server behind `rpp-node pipe`, which proves for
// the process that started it, or hands the work to a cluster (docs/formats/pipe.md).
//
// Serve reads the control socket and starts one goroutine for each call. A call has a second
// goroutine, which notices that the client has gone, and a third goroutine after an outline. Calls share only the memory
// budget with its keys (see ledger), and the jobs of the cluster (see package clusterjobs). A call that follows jobs has a
// goroutine for each of them. Traces leave the machine only after a request to submit.
// No trace is written to a file, and no message contains the value of a trace's cell, a seed or a mask.
package pipe
