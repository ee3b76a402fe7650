// Package device implements the child process that runs one device of a worker, and the framed protocol
// that the process and the worker use over a pair of pipes (docs/formats/device.md).
//
// Serve runs in the child process. It caches a few keys, proves one task at a time, and answers each task
// with a proof file or a typed failure. It does not recover from panics. A crash ends the process, which
// fails one attempt but never stops the node (cluster/worker/child). A task's input is overwritten with
// zeros before the answer is sent. The working buffers are overwritten or freed when the device
// becomes idle. A cancelled task stops before its next step, and the device then frees its buffers at once.
//
// Serve uses the caller's goroutine and one goroutine that reads frames ahead, which exits at the end of
// the input. The coordinator of a shared proof has one more goroutine for each participant whose answer it
// is waiting for.
package device
