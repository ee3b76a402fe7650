package driver

import (
	"sync"

	"rpp-node/prover/codec"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/matrix"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// A participant is the object that computes the steps of a proof from the traces, and stores their extended rows (the
// LDE). To save memory it may overwrite the traces, which must then be recovered for a second attempt or a diagnosis.

// witnessOwner tracks the only copy of a job's traces, after HandoverTraces has moved them out of the witness. It
// implements handover.Holder. The traces are in one of three places:
//   - In holder, during an attempt and after it. The holder is the attempt's shard.ParticipantOf, which can recover the
//     traces from the rows that it has extended.
//   - In traces, after reclaim has recovered them.
//   - With an attempt that has received them but has not yet called setHolder. Both fields are then nil.
type witnessOwner struct {
	traces []matrix.Matrix // nil while an attempt or its participant has them

	mu     sync.Mutex
	holder traceHolder // guarded by mu; nil unless a participant has the traces
}

// traceHolder has the internal methods of a shard.ParticipantOf, for any element type. hidden.Of exposes them.
type traceHolder interface {
	TraceColumns(table, first, width int) (columns matrix.Matrix, ok bool)
	ReleaseToTraces() []matrix.Matrix
	Release()
}

// swapHolder replaces the participant that has the traces, and returns the previous participant. Either may be nil.
func (c *witnessOwner) swapHolder(holder traceHolder) (previous traceHolder) {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous, c.holder = c.holder, holder
	return previous
}

// reclaim recovers the traces from the holder into c.traces, and releases the holder. It must precede any other release
// of that participant, which would lose the traces.
func (c *witnessOwner) reclaim() {
	holder := c.swapHolder(nil)
	if holder != nil {
		c.traces = holder.ReleaseToTraces()
	}
}

// setHolder records the participant that has the traces from now on.
func (c *witnessOwner) setHolder(holder traceHolder) { c.swapHolder(holder) }

// Columns implements handover.Holder.
func (c *witnessOwner) Columns(table, first, width int) (rows []byte, free func(), ok bool) {
	c.mu.Lock()
	holder := c.holder
	c.mu.Unlock()
	if holder == nil {
		return nil, nil, false
	}
	columns, ok := holder.TraceColumns(table, first, width)
	return field.Bytes(columns.Values), columns.Put, ok
}

// Release implements handover.Holder. It also releases the participant that has the traces.
func (c *witnessOwner) Release() {
	holder := c.swapHolder(nil)
	if holder != nil {
		holder.Release()
	}
	PutTraces(c.traces)
	c.traces = nil
}

// prove is ProveUnchecked with a participant that keeps the traces after the proof has ended.
func (c *witnessOwner) prove(k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	if k.Sys.Ext.Wide() {
		return proveKeepingTraces[field.EWide](c, k, w, o)
	}
	return proveKeepingTraces[field.E](c, k, w, o)
}

// proveKeepingTraces is prove for the type T of the extension field's elements.
func proveKeepingTraces[T field.Element](c *witnessOwner, k *stark.Key, w *stark.Witness, o stark.Options) ([]byte, error) {
	part := shard.Part{Alone: o.Accelerator == nil, Consume: true, Frugal: o.Frugal, Accelerator: o.Accelerator}
	// An even plan, which gives each shard an equal share of the work, would make the participant ignore part.Alone.
	o.Plan.Even = false
	o.Consume = false              // The participant owns the traces.
	if part.Alone && part.Frugal { // A frugal participant holds one coset at a time, so each coset is a shard.
		o.Plan.LogShards = k.Sys.FRI.LogBlowup
	}
	participant := shard.NewParticipantOf[T](shardJob(k, w, o), w.Traces, o.Device, part)
	c.setHolder(hidden.Of(participant).(traceHolder))
	p, err := stark.ConductOf(k, w, o, participant, nil)
	if err != nil {
		return nil, err
	}
	return codec.EncodeOf(k.Sys.Codec(), nil, p), nil
}

// shardJob describes the proof of w for a participant. The heights of the traces must have been checked.
func shardJob(k *stark.Key, w *stark.Witness, o stark.Options) *shard.Job {
	job := shard.NewJob(k.Sys, k.Prep, k.Programs, LogHeights(w.Traces), w.Publics, o.Plan)
	job.Periodic, job.Masks = w.Periodic, w.Masks
	job.Progress = o.Progress
	return job
}
