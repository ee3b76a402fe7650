package engine

import (
	"sync"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system/codec"
)

// A job's traces can be too large to keep twice. An attempt (one run of the prover) that must save memory therefore
// gives the only copy to its participant, the object that computes the steps of the proof. The participant may overwrite
// the traces with their low-degree extension (LDE). But if the attempt fails, a retry or a diagnosis needs the traces
// again. The participant is therefore kept after the attempt, so that it can recover them from the LDE.

// witnessOwner records where the only copy of a job's traces is, once HandoverTraces has moved them out of the witness:
//
//	the traces are with  traces  holder  until
//	an attempt           nil     nil     the attempt gives them to its participant, and calls setHolder
//	a participant        nil     set     reclaim recovers them, which may be long after the attempt
//	the witnessOwner     set     nil     HandoverTraces.Supply gives them to the next attempt
//
// It implements handover.Holder, so that the witness can still read the traces (Columns) and free them (Release).
type witnessOwner struct {
	traces []matrix.Matrix // nil while an attempt or its participant has them

	mu     sync.Mutex
	holder shard.TraceHolder // guarded by mu; nil unless a participant has the traces
}

// swapHolder replaces the participant that has the traces, and returns the previous participant. Either may be nil.
func (owner *witnessOwner) swapHolder(holder shard.TraceHolder) (previous shard.TraceHolder) {
	owner.mu.Lock()
	defer owner.mu.Unlock()
	previous, owner.holder = owner.holder, holder
	return previous
}

// reclaim recovers the traces from the holder into owner.traces, and releases the holder. It must precede any other release
// of that participant, which would lose the traces.
func (owner *witnessOwner) reclaim() {
	holder := owner.swapHolder(nil)
	if holder != nil {
		owner.traces = holder.ReleaseToTraces()
	}
}

// setHolder records the participant that has the traces from now on.
func (owner *witnessOwner) setHolder(holder shard.TraceHolder) { owner.swapHolder(holder) }

// Columns implements handover.Holder. It returns some columns of a trace, and the function that frees them. ok is false
// unless a participant has the traces and can supply those columns.
func (owner *witnessOwner) Columns(table, first, width int) (rows []byte, free func(), ok bool) {
	owner.mu.Lock()
	holder := owner.holder
	owner.mu.Unlock()
	if holder == nil {
		return nil, nil, false
	}
	columns, ok := holder.TraceColumns(table, first, width)
	return field.Bytes(columns.Values), columns.Put, ok
}

// Release implements handover.Holder. It also releases the participant that has the traces.
func (owner *witnessOwner) Release() {
	holder := owner.swapHolder(nil)
	if holder != nil {
		holder.Release()
	}
	PutTraces(owner.traces)
	owner.traces = nil
}

// prove makes and encodes the proof of w, like ProveUnchecked. Its participant takes the traces and becomes the holder,
// whether or not the proof succeeds.
func (owner *witnessOwner) prove(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	if k.Sys.Ext.Wide() {
		return proveKeepingTraces[field.EWide](owner, k, w, o)
	}
	return proveKeepingTraces[field.E](owner, k, w, o)
}

// proveKeepingTraces is prove for the type T of the extension field's elements.
func proveKeepingTraces[T field.Element](owner *witnessOwner, k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	part, plan := shard.SolePart(k.Sys, o.Plan, o.Frugal, o.Accelerator)
	o.Plan = plan
	part.Consume = true
	o.Consume = false // Only the participant may overwrite the traces.
	participant := shard.NewParticipantOf[T](shardJob(k, w, o), w.Traces, o.Device, part)
	owner.setHolder(participant)
	proof, err := stark.CoordinateOf(k, w, o, participant, nil)
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(k.Sys.Codec(), nil, proof), nil
}

// shardJob describes the proof of w for a participant. The heights of the traces must have been checked.
func shardJob(k *stark.Key, w *stark.Witness, o stark.Options) *shard.Job {
	job := shard.NewJob(k.Sys, k.Prep, k.Programs, LogHeights(w.Traces), w.Publics, o.Plan)
	job.Periodic, job.Masks, job.Renewal = w.Periodic, w.Masks, w.Renewal
	job.Progress = o.Progress
	return job
}
