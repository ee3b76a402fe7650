// Package split implements a proving group: it distributes the steps of one proof among several processes, over any
// byte stream (docs/formats/step.md).
//
// A shard is a range of the committed rows, and a step is one stage of the prover that yields a result for every shard.
// A block is a group of shards whose rows are extended together, usually one coset. A participant's capacity is the
// number of blocks whose rows fit in its memory.
//
// Every participant has a ParticipantState, which holds its data for the proof. One participant also has the
// Coordinator, which runs the prover and requests the results of each step (barrier.go). The other participants are
// helpers, which call ParticipantState.Accept and ParticipantState.Serve. The steps send no traces, because each
// helper generates them from the witness itself.
//
// A helper is dropped if its stream fails, or if it sends a result with the wrong shape for the job. The remaining
// participants then compute its shards, but repeat its finished commitment steps only to check them. The helpers keep
// the top of each large commitment's Merkle tree, its crown (crowns.go), so that a helper can take over from a lost
// coordinator without repeating the commitment (takeover.go). If a Clock is set, idle participants take over (steal) or
// duplicate (hedge) the shards of late participants (steal.go). A group with a Listener is open: it admits further
// helpers while it proves, and moves shards to them (join.go).
//
// This package does not check whether a well-formed result is correct, except in a hiding (zero-knowledge) proof. There,
// a second participant recomputes (confirms) the subtrees of shards that have moved (confirm.go), and the masks that
// only the coordinator applies (masks.go). Each participant keeps a journal of its results. After an invalid proof,
// Coordinator.Compare has the participants repeat each other's results, so that the journals show which was wrong.
//
// Package prover/driver uses this package. A member is a participant as the coordinator sees it. Each member has one
// goroutine while its answer is pending, and no goroutine outlives Coordinator.Dismiss.
package split
