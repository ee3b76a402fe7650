// Package split implements a proving group: it distributes the steps of one proof among several
// processes, over any byte stream (docs/formats/step.md).
//
// Every participant has a Seat, which holds its data for the proof. One participant also has the Coordinator,
// which runs the steps of the prove function. A helper uses ParticipantState.Accept and ParticipantState.Serve. Trace rows are never sent,
// because each helper generates the traces from the witness itself. A block is one coset of the extended traces,
// and a participant's capacity is the number of blocks whose rows fit in its memory.
//
// A helper is dropped if its stream fails, or if it sends a result with the wrong shape for the job. The remaining
// participants then compute its shards, but do not build its Merkle subtrees again. The helpers keep the results of each
// commitment, so that a helper can take over without repeating it. If a Clock is set, idle participants steal shards from
// late participants. A group with a Listener admits further helpers while it proves, and moves shards to them.
//
// This package does not check whether a well-formed result is correct, except in a hiding proof: the members confirm its
// inherited subtrees (confirm.go), and the masks that only the coordinator applies (masks.go).
// Each seat keeps a journal, and after an invalid proof Coordinator.Compare has the members repeat each other's results, so
// that the journals show which result was wrong.
//
// Package prover/driver uses this package. Each member has one goroutine while its answer is
// pending, and no goroutine outlives Dismiss.
package split
