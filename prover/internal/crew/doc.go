// Package crew shares the steps of one proof among processes, over any byte stream
// (docs/formats/step.md).
//
// Every participant has a Seat. The conductor's end of the streams is a Crew, a shard.Runner; a
// helper's end is Accept and Seat.Serve. No rows travel: every helper expands the witness itself. A
// helper whose stream fails, or who sends what has not the shape that the job gives, is dropped, and
// those that are left make its shards. With a Clock, who is idle takes shards from who is late.
// Whether a result of the right shape is true is not judged here: seats keep journals for that.
//
// prover/proving calls it. A member has one goroutine while it owes an answer; none outlives Dismiss.
package crew
