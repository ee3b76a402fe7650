// Package crew shares the steps of one proof among processes, over any byte stream
// (docs/formats/step.md).
//
// The conductor's end is a Crew, a shard.Runner; a helper's end is Accept and Serve. No rows
// travel: every helper expands the witness itself. A helper whose stream fails, or who sends what
// has not the shape that the job gives, is dropped, and those that are left make its shards.
// Whether a result of the right shape is true is not judged here.
//
// prover/proving calls it. No clock: a helper that stands still is waited for until its stream is
// closed. Streams are written and read by a goroutine each, and none outlives a call.
package crew
