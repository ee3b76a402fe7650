package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hidden"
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
// Call Do for each step, and Release at the end. The other methods are optional, and fall into three groups:
//   - Expect, Start and SetChallenges begin work ahead of Do.
//   - Split, Terminals, Quotient, NewReducer and Whole serve the work that the coordinator does between the steps.
//   - Ran, Made and Holds report what has been done, and change nothing.
//
// A ParticipantOf is not safe for concurrent use. It only forwards the calls to the type participant (participant.go).
type ParticipantOf[T field.Element] struct {
	job  *Job
	impl participantMethods[T]
	// hiddenValue gives the driver access to impl's methods for recovering the traces (recover.go), which are not part of
	// the public API. NewParticipantOf stores impl here with hidden.Set, and the driver reads it with hidden.Of.
	//lint:ignore U1000 The package hidden reaches it through a promoted method.
	hiddenValue
}

// hiddenValue is an alias, so that the embedded field has an unexported name.
type hiddenValue = hidden.Value

// participantMethods exists to avoid repeated compilation. Go compiles all methods of a generic type again in every
// package that reaches the type, even through an unexported field. Behind this interface, importers do not reach the
// type participant.
type participantMethods[T field.Element] interface {
	Ran() map[Kind]int
	Made() Work
	Holds() (shards []int)
	Expect(shards []int)
	SetChallenges(c *system.Challenges[T]) error
	Do(s *StepOf[T], shards ...int) ([]ResultOf[T], error)
	Release()
	Start(s *StepOf[T], shards ...int)
	Split(results []ResultOf[T]) []matrix.Matrix
	Terminals() []*T
	Quotient(table, from, to int) []T
	NewReducer(c *ClaimsOf[T]) *ReducerOf[T]
	Whole(k system.RoundKind, mat int) matrix.Matrix
}

// NewParticipantOf prepares a job on dev, or on the CPU if dev is nil. part says how much of the job the participant
// does. Unless part.Consume is set, the caller must keep the traces unchanged until the proof is made.
func NewParticipantOf[T field.Element](j *Job, traces []matrix.Matrix, dev device.Device, part Part) *ParticipantOf[T] {
	if dev == nil {
		dev = new(device.CPU)
	}
	p := &ParticipantOf[T]{job: j, impl: participantFor(field.Stride[T](), j, traces, dev, part).(participantMethods[T])}
	hidden.Set(p, p.impl)
	return p
}

// participantFor returns a participant for the element type with this stride (base-field elements per value). It is
// neither generic nor inlined, so that participant is compiled in this package alone (see participantMethods).
//
//go:noinline
func participantFor(stride int, j *Job, traces []matrix.Matrix, dev device.Device, part Part) any {
	if stride == field.WideDegree {
		return newParticipant[field.EWide](j, traces, dev, part)
	}
	return newParticipant[field.E](j, traces, dev, part)
}

// Ran returns the number of shards that the participant has run, by kind of step.
func (p *ParticipantOf[T]) Ran() map[Kind]int { return p.impl.Ran() }

// Made counts the rows extended and the leaves hashed so far. It is meaningful only if the participant shares the job
// (Part.Alone is false).
func (p *ParticipantOf[T]) Made() Work { return p.impl.Made() }

// Holds lists the shards whose trace rows the participant has hashed, or for which its accelerator has done a Commit.
func (p *ParticipantOf[T]) Holds() (shards []int) { return p.impl.Holds() }

// Expect announces shards that steps will request one by one. It computes their rows of the traces' low-degree
// extension now, which takes one interpolation for all of them. It may also extend the lookup columns and the
// quotient's chunks, once these have been computed.
func (p *ParticipantOf[T]) Expect(shards []int) { p.impl.Expect(shards) }

// SetChallenges records the challenges drawn so far, and computes the lookup columns as soon as the lookup challenges
// are known. Do calls it implicitly.
func (p *ParticipantOf[T]) SetChallenges(c *system.Challenges[T]) error {
	return p.impl.SetChallenges(c)
}

// Do returns the results of a step for some shards. They depend on the job, the step and the shard
// only, and not on earlier calls. The caller must not modify their Values.
func (p *ParticipantOf[T]) Do(s *StepOf[T], shards ...int) ([]ResultOf[T], error) {
	return p.impl.Do(s, shards...)
}

// Release frees all buffers. The participant must not be used again.
func (p *ParticipantOf[T]) Release() { p.impl.Release() }

// Start lets an accelerator begin a step for which Do will be called, with the same pointer and shards. It
// does nothing without an accelerator, or for a step that Do refuses.
func (p *ParticipantOf[T]) Start(s *StepOf[T], shards ...int) { p.impl.Start(s, shards...) }

// Split cuts the quotient polynomials into chunks, which later steps take as their input Seen.Chunks. results must
// have the quotient values of every table, unless the accelerator has kept them.
//
// The chunks still belong to the participant, which may overwrite them if it does every shard (Part.Alone).
func (p *ParticipantOf[T]) Split(results []ResultOf[T]) []matrix.Matrix { return p.impl.Split(results) }

// Terminals returns the total of each table's lookup fractions, or nil for a table without lookups.
func (p *ParticipantOf[T]) Terminals() []*T { return p.impl.Terminals() }

// Quotient evaluates the folded constraints of a table divided by the vanishing polynomial, on
// committed rows [from, to).
func (p *ParticipantOf[T]) Quotient(table, from, to int) []T { return p.impl.Quotient(table, from, to) }

// NewReducer prepares a DEEP reduction. The coordinator uses it for the matrices that are not sharded.
func (p *ParticipantOf[T]) NewReducer(c *ClaimsOf[T]) *ReducerOf[T] { return p.impl.NewReducer(c) }

// Whole returns all committed rows of a matrix that is not sharded.
func (p *ParticipantOf[T]) Whole(k system.RoundKind, mat int) matrix.Matrix {
	return p.impl.Whole(k, mat)
}
