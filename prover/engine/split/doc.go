// Package split lets several processes compute one proof together. They are called the participants, or members, of a
// group, and communicate over any byte stream (docs/formats/step.md). Package prover/engine uses this package.
//
// # One proof
//
// The committed rows are divided into ranges, called shards, and each participant owns some of them. One participant
// has the [Coordinator], and the others are its helpers. Each keeps its data in a [ParticipantState].
//
//  1. Every participant generates the traces from the witness itself, so the steps send no traces.
//  2. The helpers call [ParticipantState.Accept] and [ParticipantState.Serve], and wait for requests.
//  3. The coordinator runs the prover. At each step, such as a commitment, it requests every shard's result from the
//     shard's owner, waits for all results, and combines them (barrier.go).
//  4. [Coordinator.Dismiss] ends the group. The coordinator has a goroutine for each pending answer, and none of them
//     outlives that call.
//
// Rows are extended in blocks of several shards, usually one coset. A participant's capacity is the number of blocks
// that fit in its memory.
//
// # Changes in the group
//
//   - A helper is dropped if its stream fails, or if it sends a malformed result. The others then compute its shards.
//   - If the coordinator is lost, a helper can take over (takeover.go). It need not repeat the large commitments, because
//     the helpers keep the tops of their Merkle trees, called crowns (crowns.go).
//   - If a Clock is set, idle participants take over or duplicate the shards of late participants (steal.go).
//   - A group with a Listener admits further helpers while it proves, and moves shards to them (join.go).
//
// # Wrong results
//
// A well-formed result is normally not checked, so a wrong one shows only as an invalid proof. Each participant keeps a
// journal of its results. [Coordinator.Compare] has the participants repeat each other's work, so that the journals show
// which was wrong.
//
// In a hiding (zero-knowledge) proof, a second participant also recomputes two things during the proof: the Merkle
// subtrees of shards that have moved (confirm.go), and the masks that only the coordinator applies (masks.go).
package split
