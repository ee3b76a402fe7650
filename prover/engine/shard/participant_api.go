package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

// ParticipantOf does one device's share of a proof. So that devices can share the work, the committed rows are divided
// into ranges called shards, and the proof into steps, such as a commitment or a round of FRI (see Kind). For each step,
// a coordinator draws the challenges, has every shard computed by some participant, and combines the results.
//
// For example, with four shards and two participants a and b, a commitment takes a.Do(step, 0, 1) and b.Do(step, 2, 3).
// If b fails, a.Do(step, 2, 3) returns the same digests. A participant caches rows and Merkle subtrees between steps,
// so it is cheapest to give it the same shards each time.
//
// Call Do for each step, and Release at the end. The other methods are optional. A participant is not safe for
// concurrent use.
//
// The type participant is the only implementation. Go compiles all methods of a generic type again in every package
// that reaches the type, which this interface prevents.
type ParticipantOf[T field.Element] interface {
	TraceHolder

	// Job returns the job for which the participant works.
	Job() *Job
	// Do returns the results of a step for some shards. They depend on the job, the step and the shard
	// only, and not on earlier calls. The caller must not modify their Values.
	Do(s *StepOf[T], shards ...int) ([]ResultOf[T], error)
	// Adopt replaces the job of a participant that is alone, and has done no step but the commitment to the traces. That
	// commitment must be the same in both jobs. From then on, the participant consumes its traces.
	Adopt(j *Job)

	// These methods begin work ahead of Do.

	// Expect announces shards that steps will request one by one. It computes their rows of the traces' low-degree
	// extension now, which takes one interpolation for all of them. It may also extend the lookup columns and the
	// quotient's chunks, once these have been computed.
	Expect(shards []int)
	// ExtendTrace is Expect for one table of a proof that does not hide, on a CPU. It reads no other trace.
	ExtendTrace(table int, shards []int)
	// ExtendChunks extends those chunks of the quotient that have arrived, before any step has brought all of them. It does
	// nothing in a hiding proof, whose masks join the chunks, or on an accelerator.
	ExtendChunks(chunks []matrix.Matrix, arrived, shards []int)
	// DiscardChunkRows undoes ExtendChunks, if the chunks have turned out to be wrong or incomplete.
	DiscardChunkRows()
	// Start lets an accelerator begin a step for which Do will be called, with the same pointer and shards. It
	// does nothing without an accelerator, or for a step that Do refuses.
	Start(s *StepOf[T], shards ...int)
	// SetChallenges records the challenges drawn so far, and computes the lookup columns as soon as the lookup challenges
	// are known. Do calls it implicitly.
	SetChallenges(c *system.Challenges[T]) error

	// These methods serve the work that the coordinator does between the steps.

	// Split cuts the quotient polynomials into chunks, which later steps take as their input Seen.Chunks. results must
	// have the quotient values of every table, unless the accelerator has kept them.
	//
	// The chunks still belong to the participant, which may overwrite them if it does every shard.
	Split(results []ResultOf[T]) []matrix.Matrix
	// Terminals returns the total of each table's lookup fractions, or nil for a table without lookups.
	Terminals() []*T
	// Quotient evaluates the folded constraints of a table divided by the vanishing polynomial, on the whole
	// quotient domain. It is for the tables that the shards do not evaluate (Job.EvaluatedByShards).
	Quotient(table int) ([]T, error)
	// NewReducer prepares a DEEP reduction. The coordinator uses it for the matrices that are not sharded.
	NewReducer(c *ClaimsOf[T]) *ReducerOf[T]
	// Whole returns all committed rows of a matrix that is not sharded.
	Whole(k system.RoundKind, mat int) matrix.Matrix
	// Discard lets a participant in the mode Frugal free a commitment whose queries have been answered.
	Discard(k system.RoundKind)

	// These methods report what has been done, and change nothing.

	// Ran returns the number of shards that the participant has run, by kind of step.
	Ran() map[Kind]int
	// Made counts the rows extended and the leaves hashed so far. It is meaningful only in a shared mode.
	Made() Work
	// Checksum returns the checksum of the rows and salts below a shard's subtree, or zero if none was recorded.
	Checksum(id TreeID, shard int) [32]byte
}

// TraceHolder has the methods by which the owner of the traces gets them back from a participant that consumes them.
type TraceHolder interface {
	// TraceColumns returns some adjacent columns of a table's trace, or false after the release. Any goroutine may call it.
	TraceColumns(table, first, width int) (columns matrix.Matrix, ok bool)
	// ReleaseToTraces is Release, but returns the traces instead of freeing them.
	ReleaseToTraces() []matrix.Matrix
	// Release frees all buffers. The participant must not be used again.
	Release()
}

// NewParticipantOf prepares a job on dev, or on the CPU if dev is nil. part says how much of the job the participant
// does. Unless part.Consume is set, the caller must keep the traces unchanged until the proof is made.
//
// A part that does not suit the job is a mistake of the program, so it causes a panic with an error that wraps ErrPlan.
func NewParticipantOf[T field.Element](j *Job, traces []matrix.Matrix, dev device.Device, part Part) ParticipantOf[T] {
	if err := part.check(j); err != nil {
		panic(err)
	}
	if dev == nil {
		dev = new(device.CPU)
	}
	return participantFor(field.Stride[T](), j, traces, dev, part).(ParticipantOf[T])
}

// participantFor returns a participant for the element type with this stride (base-field elements per value). It is
// neither generic nor inlined, so that participant is compiled in this package alone.
//
//go:noinline
func participantFor(stride int, j *Job, traces []matrix.Matrix, dev device.Device, part Part) any {
	if stride == field.WideDegree {
		return newParticipant[field.EWide](j, traces, dev, part)
	}
	return newParticipant[field.E](j, traces, dev, part)
}
