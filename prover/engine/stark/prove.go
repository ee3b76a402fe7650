package stark

import (
	"cmp"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
)

// Options say how a proof is made; none changes its bytes. The zero value proves on all CPU cores.
type Options struct {
	Device       device.Device
	Plan         shard.Plan
	Participants int // in this process; at least one
	// Accelerator, if set, does the steps of the first participant. Prove does not verify what comes of it.
	// An invalid proof does not hide, so verify a hiding proof before it leaves the process, as package engine does.
	Accelerator shard.Accelerator
	// Runner, if set, is asked who runs the job's steps instead. own is the coordinator's participant:
	// it may be given shards like any other, and is left alone between steps.
	Runner func(job *shard.Job, own shard.ParticipantOf[field.E]) shard.RunnerOf[field.E]
	// Own, with Runner, is the coordinator's participant: one of the same key, traces and plan that
	// may have made shards already. It stays the caller's.
	Own shard.ParticipantOf[field.E]
	// Frugal has a single participant hold one coset of every extension at a time, and make
	// the others again in every stage. It chooses the number of shards.
	Frugal bool
	// Consume gives the traces away: they are extended where they lie, if their buffers
	// have the capacity (matrix.GetWithin), and put back. The witness must not be used again, even
	// after an error.
	Consume bool
	// Force goes on with a witness that breaks the circuit, to a proof that the verifier
	// rejects.
	Force bool
	// Begin, if set, is told when a stage begins.
	Begin func(Stage)
	// Progress, if set, follows the shards of the stages that commit or evaluate the quotient, if one participant has all
	// of them. It gets the fractions of the stage's shards that are done, and that are done or under way.
	Progress func(done, begun float64)
	// Stop, if set, is asked before every step, and during a proof of work. An error from it ends the proof with that error.
	Stop func() error
	// Transcript, if set, wraps the transcript, for tapes.
	Transcript func(challenger.Transcript) challenger.Transcript
	// Ran, if set, receives how many tasks of each kind ran on shards.
	Ran func(map[shard.Kind]int)
}

// ProveOf makes the proof of a witness, for the element type of any extension. A witness that breaks the circuit
// is an ErrContradiction, before the low-degree test begins. Options.Runner is possible only with field.E.
func ProveOf[T field.Element](k *Key, w *Witness, o Options) (*codec.ProofOf[T], error) {
	runner, _ := any(o.Runner).(func(*shard.Job, shard.ParticipantOf[T]) shard.RunnerOf[T])
	own, _ := any(o.Own).(shard.ParticipantOf[T])
	if runner == nil {
		own = nil
	}
	return CoordinateOf(k, w, o, own, runner)
}

// CoordinateOf coordinates a proof. It is ProveOf with arguments of any element type in place of Options.Own and
// Options.Runner. If own is given without a runner, it does all steps, and its plan must be the one that the options lead to.
func CoordinateOf[T field.Element](
	k *Key, w *Witness, o Options, own shard.ParticipantOf[T], runner func(*shard.Job, shard.ParticipantOf[T]) shard.RunnerOf[T],
) (*codec.ProofOf[T], error) {
	return coordinateFor(field.Stride[T]()).(coordinateFunc[T])(k, w, o, own, runner)
}

type coordinateFunc[T field.Element] func(
	*Key, *Witness, Options, shard.ParticipantOf[T], func(*shard.Job, shard.ParticipantOf[T]) shard.RunnerOf[T],
) (*codec.ProofOf[T], error)

// coordinateFor instantiates coordinate in this package alone, for the element type with this stride.
// Otherwise every package that calls CoordinateOf would compile the whole coordinator again.
//
//go:noinline
func coordinateFor(stride int) any {
	if stride == field.WideDegree {
		return coordinateFunc[field.EWide](coordinate[field.EWide])
	}
	return coordinateFunc[field.E](coordinate[field.E])
}

func coordinate[T field.Element](
	k *Key, w *Witness, o Options, own shard.ParticipantOf[T], runner func(*shard.Job, shard.ParticipantOf[T]) shard.RunnerOf[T],
) (*codec.ProofOf[T], error) {
	if o.Device == nil {
		o.Device = new(device.CPU)
	}
	var kept []matrix.Matrix // to be put back here
	if o.Consume {
		kept = w.Traces
	}
	defer func() {
		for _, t := range kept {
			t.Put()
		}
	}()
	s := k.Sys
	if err := o.Plan.Validate(); err != nil {
		return nil, err
	}
	if !field.Holds[T](s.Ext) || o.Runner != nil && runner == nil {
		return nil, field.ErrElementType
	}
	if s.Hides() && w.Masks == nil {
		return nil, ErrNoMasks
	}
	if err := s.Circuit.CheckShape(w.Traces, w.Publics); err != nil {
		return nil, err
	}
	heights := make([]int, len(w.Traces))
	for i, t := range w.Traces {
		heights[i] = ntt.Log(t.Height())
	}
	if err := s.CheckProvable(heights); err != nil {
		return nil, err
	}
	if err := s.CheckPeriodic(w.Periodic, heights); err != nil {
		return nil, err
	}
	transcript, err := s.Challenger().Start(s.Ext, &w.Start)
	if err != nil {
		return nil, err
	}
	if o.Begin == nil {
		o.Begin = func(Stage) {}
	}
	sole := o.Participants <= 1 && runner == nil
	part := shard.Part{Accelerator: o.Accelerator}
	if sole {
		part, o.Plan = shard.SolePart(s, o.Plan, o.Frugal, o.Accelerator)
	}
	alone := part.Mode.DoesAllShards()
	part.Consume = alone && o.Consume // others need the traces to the end
	job := shard.NewJob(s, k.Prep, k.Programs, heights, w.Publics, o.Plan)
	job.Periodic, job.Masks, job.Deferred = w.Periodic, w.Masks, w.Deferred
	job.Renewal, job.Progress = w.Renewal, o.Progress
	o.Begin(StagePrepare)
	parts := []shard.ParticipantOf[T]{own}
	if own == nil || runner != nil {
		parts = make([]shard.ParticipantOf[T], max(1, o.Participants))
		for i := range parts {
			parts[i] = shard.NewParticipantOf[T](job, w.Traces, o.Device, part)
			part.Accelerator = nil
		}
		defer shard.NewInProcess(parts...).Release()
	}
	local := shard.NewInProcess(parts...)
	if alone {
		clear(kept) // they are the participant's: whoever holds the list would keep them in the heap
	}
	c := &coordinator[T]{
		job: job, sys: system.Over[T](s), dev: o.Device, runner: local, own: cmp.Or(own, parts[0]), t: transcript, begin: o.Begin, force: o.Force, stop: o.Stop,
		trees: map[system.RoundKind]*cutTree{}, shared: runner != nil || o.Accelerator != nil, sole: sole, frugal: part.Mode == shard.Frugal,
	}
	if o.Transcript != nil {
		c.t = o.Transcript(c.t)
	}
	if runner != nil {
		c.runner = runner(job, c.own)
	}
	defer c.release()
	p, err := c.prove()
	if err != nil {
		return nil, err
	}
	if o.Ran != nil {
		o.Ran(local.Ran())
	}
	o.Begin(StageDone)
	return p, nil
}
