// Package pipe is the engine of local mode: the server behind `rpp-node pipe`, which proves for
// the process that started it (docs/formats/pipe.md).
//
// Serve reads the control socket and starts one goroutine for each call. A call has a second
// goroutine, which notices that the client has gone. Calls share only the cache of proving keys.
// The package writes no file, and no message contains the value of a trace's cell, a seed or a mask.
package pipe
