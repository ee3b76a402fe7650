// Package device implements the child process that runs one device (a set of CPU threads, or a share of a GPU) of a
// worker, and the framed protocol that the process and the worker use over a pair of pipes (docs/formats/device.md).
//
// Serve runs in the child process. It caches a few keys, proves one task at a time, and answers each task with a proof
// file or a typed failure. An unexpected panic or other crash ends the process, which fails one attempt but does not
// stop the node (cluster/worker/child). A witness that arrived in a frame is overwritten with zeros before the answer
// is sent, unless the device keeps its state to resume a split proof. The working buffers are overwritten or freed when
// the device becomes idle. A cancelled task stops before its next step, and the device then frees its buffers at once.
//
// Serve handles requests on the caller's goroutine. Another goroutine reads frames ahead, and exits at the end of the
// input. The coordinator of a split proof, which several devices compute together, has one more goroutine for each
// participant whose answer it is waiting for.
package device
