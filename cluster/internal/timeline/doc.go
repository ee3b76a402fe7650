// Package timeline keeps who did what for a job, and when (docs/formats/timeline.md).
//
// The leader's core writes a Recorder for each live job; the node stores what comes of it (Shelf).
//
// No goroutines. What always holds: a timeline is for people, and nothing is decided by it; whatever a
// worker says, it has at most MaxSpans spans, and a step lies within the lease that reports it.
package timeline
