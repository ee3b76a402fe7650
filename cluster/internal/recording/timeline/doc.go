// Package timeline records the steps of each job: which node or device performed a step, and when
// (docs/formats/timeline.md).
//
// The leader's state machine writes to a Recorder for each live job, and the node stores the result
// in a Store. While a lease runs, its steps come from heartbeats; its final report replaces them. A Stream keeps the
// last minutes of all jobs in the leader's memory, for the view of the fleet.
//
// A timeline is only shown to users; no decision depends on it. Regardless of what a worker reports, a
// timeline has at most MaxSpans spans, and each step falls within the lease that reported it. The
// package starts no goroutines.
package timeline
