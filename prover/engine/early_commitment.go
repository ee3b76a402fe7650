package engine

import (
	"bytes"
	"slices"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
)

// EarlyCommitment overlaps two slow things: loading a circuit's constraints, and committing to its traces. The
// commitment does not depend on the constraints. It needs only an outline, which is a system with the proof's
// parameters and the widths of the tables. A background goroutine therefore extends and hashes the traces in a
// participant (shard.ParticipantOf, which holds a proof's rows and Merkle trees), and the proof continues from there.
//
// The caller proceeds as follows:
//
//  1. It calls CommitEarly, and loads the circuit meanwhile.
//  2. It checks with Matches that the outline was right.
//  3. It passes the EarlyCommitment as the Traces of one attempt (one run of the prover) on a CPU.
//  4. It calls Release.
//
// The commitment is made for the zero Mode and shard.DefaultPlan. Any other attempt, and Inspect, abandon it: they
// take the traces back from the participant, and continue with these plain traces in fallback. The states are:
//
//	state                  participant  fallback.supplied  Supply and Inspect
//	pending                set          false              use or abandon the commitment
//	used by an attempt     set          true               return ErrTracesConsumed
//	abandoned or released  nil          either             are passed on to fallback
//
// The background goroutine has exclusive use of the participant until it closes done.
type EarlyCommitment struct {
	traceHeaders []matrix.Matrix // the traces; only their widths and heights are valid while the participant owns them
	fallback     *OwnedTraces    // the traces, while the participant does not own them

	outline     *system.System
	hasLookups  bool
	plan        shard.Plan
	participant shard.TraceHolder // nil once it is released
	resume      proveFunc         // makes the rest of the proof with the participant
	done        chan struct{}
	failure     any // the error or the panic that has ended the commitment; valid once done is closed
}

// CommitEarly begins to extend and hash traces, which it uses up. The outline must not be hiding (zero-knowledge),
// because masks are derived from the whole definition. hasLookups says whether the circuit will have lookups. The
// caller must call Release.
func CommitEarly(outline *system.System, hasLookups bool, traces []matrix.Matrix, dev device.Device) *EarlyCommitment {
	e := &EarlyCommitment{
		traceHeaders: traces, fallback: NewOwnedTraces(nil), outline: outline, hasLookups: hasLookups,
		plan: shard.DefaultPlan(), done: make(chan struct{}),
	}
	if outline.Ext.Wide() {
		beginEarly[field.EWide](e, dev)
	} else {
		beginEarly[field.E](e, dev)
	}
	return e
}

// beginEarly creates the participant, and starts the goroutine that commits to the main traces.
func beginEarly[T field.Element](e *EarlyCommitment, dev device.Device) {
	job := shard.NewJob(e.outline, nil, nil, LogHeights(e.traceHeaders), nil, e.plan)
	// Lookup columns are made from the traces later, so with lookups the participant must not consume the traces.
	if e.hasLookups {
		e.fallback = NewOwnedTraces(e.traceHeaders)
	}
	participant := shard.NewParticipantOf[T](job, e.traceHeaders, dev, shard.Part{Mode: shard.Alone, Consume: !e.hasLookups})
	e.participant = participant
	e.resume = func(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
		return proveEarly(e, participant, k, w, o)
	}
	go func() {
		defer close(e.done)
		defer func() {
			if cause := recover(); cause != nil {
				e.failure = cause
			}
		}()
		// A tree that is too small to cut into shards is not committed early. The proof hashes it later.
		mainTree := shard.TreeID{Round: system.Main}
		if job.Cut(mainTree) {
			if _, err := participant.Do(&shard.StepOf[T]{Kind: shard.Commit, Tree: mainTree}, 0); err != nil {
				e.failure = err
			}
		}
	}()
}

// Matches reports whether a system with these heights has the same commitment.
func (e *EarlyCommitment) Matches(s *system.System, logHeights []int) bool {
	sameWidth := func(a, b air.Table) bool { return a.Width == b.Width }
	sameSizes := slices.Equal(LogHeights(e.traceHeaders), logHeights) && slices.EqualFunc(e.outline.Circuit.Tables, s.Circuit.Tables, sameWidth)
	return sameSizes && e.hasLookups == s.Circuit.HasLookups() && bytes.Equal(encodeScheme(e.outline), encodeScheme(s))
}

// encodeScheme encodes a system's definition without its tables, so that the parameters of two systems can be compared.
func encodeScheme(s *system.System) []byte {
	bare := *s
	bare.Circuit = &air.Circuit{Field: s.Circuit.Field}
	bare.PrepCap = nil
	return definition.EncodeBody(&bare)
}

// wait blocks until the commitment has ended. If it has failed, for example for lack of memory, wait panics with the
// cause.
func (e *EarlyCommitment) wait() {
	<-e.done
	if e.failure != nil {
		panic(e.failure)
	}
}

// abandon discards the commitment and moves the traces into e.fallback. It does nothing once an attempt has begun.
func (e *EarlyCommitment) abandon() {
	if e.participant == nil || e.fallback.supplied {
		return
	}
	e.wait()
	participant := e.participant
	e.participant = nil
	e.fallback = NewOwnedTraces(participant.ReleaseToTraces())
}

// Supply implements Traces. Only an attempt with the zero Mode continues from the commitment.
func (e *EarlyCommitment) Supply(m Mode) (AttemptTraces, error) {
	if m != (Mode{}) {
		e.abandon()
	}
	if e.participant == nil {
		return e.fallback.Supply(m)
	}
	if e.fallback.supplied {
		return AttemptTraces{}, ErrTracesConsumed
	}
	return AttemptTraces{Traces: e.traceHeaders, prove: e.prove}, nil
}

// Inspect implements Traces.
func (e *EarlyCommitment) Inspect(check func([]matrix.Matrix) error) error {
	e.abandon()
	return e.fallback.Inspect(check)
}

// Release implements Traces. It waits for the commitment.
func (e *EarlyCommitment) Release() {
	<-e.done
	if e.participant != nil {
		e.participant.Release()
		e.participant = nil
	}
	e.fallback.Release()
}

// Reclaim and Memory implement Traces. There is nothing to reclaim, because the participant is never handed to a split
// proof. There is no extra memory to report, because the participant needs no more than that of any other proof.
func (*EarlyCommitment) Reclaim()            {}
func (*EarlyCommitment) Memory() TraceMemory { return TraceMemory{} }

// prove makes the proof of the attempt that Supply has begun. It continues from the commitment if the attempt has the
// same plan of shards, and otherwise starts again from the plain traces.
func (e *EarlyCommitment) prove(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	if o.Plan != e.plan {
		e.abandon()
		supplied, _ := e.fallback.Supply(Mode{}) // This cannot fail, because no attempt has used the traces.
		w.Traces, o.Consume = supplied.Traces, true
		return ProveUnchecked(k, w, o)
	}
	e.fallback.supplied = true // The commitment is now used.
	return e.resume(k, w, o)
}

// proveEarly runs the proof with the participant of the commitment.
func proveEarly[T field.Element](e *EarlyCommitment, participant shard.ParticipantOf[T], k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	// The prover begins by compiling the constraints, which can overlap with the commitment too. The wait is therefore
	// put into o.Stop, the cancellation check, which the prover calls before its first step.
	//
	// The participant has known only the outline so far. Adopt gives it the job with the whole circuit.
	waitAndAdopt := sync.OnceFunc(func() {
		e.wait()
		participant.Adopt(shardJob(k, w, o))
		e.fallback.traces = nil // The participant now owns the traces, and frees them.
	})
	callerStop := o.Stop
	o.Stop = func() error {
		waitAndAdopt()
		if callerStop == nil {
			return nil
		}
		return callerStop()
	}
	o.Consume = false // The participant has the traces.
	p, err := stark.CoordinateOf(k, w, o, participant, nil)
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(k.Sys.Codec(), nil, p), nil
}
