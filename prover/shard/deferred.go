package shard

import (
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// A deferred trace is a trace with Poseidon2 permutations whose cells have not been written yet, because an accelerator
// can compute them from a few given columns. The CPU writes the cells when it needs them itself. It writes them all at
// the start if the proof is hiding, or if no accelerator can compute them.

// PermutingAccelerator is an Accelerator that can compute the columns of Poseidon2 permutations itself.
// It must call Job.Given before it reads a trace.
type PermutingAccelerator interface {
	Accelerator
	// FillsPermutations reports whether it can do so for the permutation of width 16 over the field.
	FillsPermutations(f *field.Field) bool
}

// FillsPermutations reports whether an accelerator, which may be nil, can be given deferred traces.
func FillsPermutations(a Accelerator, f *field.Field) bool {
	permuting, ok := a.(PermutingAccelerator)
	return ok && permuting.FillsPermutations(f)
}

// Given returns the columns from which a deferred trace is computed (see matrix.Deferred). The cells
// of such a trace are unspecified, and an accelerator must not read them.
func (j *Job) Given(table int) (given matrix.Matrix, deferred bool) {
	if table >= len(j.Deferred) || j.Deferred[table] == nil {
		return matrix.Matrix{}, false
	}
	return j.Deferred[table].Given, true
}

// completeTraces writes the cells of all deferred traces.
func (j *Job) completeTraces(traces []matrix.Matrix, dev device.Device) {
	for table, d := range j.Deferred {
		d.Complete(traces[table], dev.For) // d is nil for a trace that is not deferred, and Complete then does nothing.
	}
}

// completeTrace writes the cells of a trace if it is deferred. It must precede every use of a trace on the CPU.
func (p *participant[T]) completeTrace(table int) {
	if table < len(p.job.Deferred) {
		p.job.Deferred[table].Complete(p.traces[table], p.dev.For)
	}
}
