package shard

import (
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// A table of Poseidon2 permutations is wide, but the columns of each permutation follow from its 16 inputs. If an
// accelerator (a GPU) can compute those columns, the CPU need not write them, and they need not be uploaded. The code
// that makes the witness therefore asks FillsPermutations, and may then leave the trace unwritten. It supplies only the
// given columns: the permutations' inputs, and the table's other columns. Such a trace is called deferred.
//
// The cells are then computed by whichever side needs them:
//
//	situation                                          function        effect
//	the proof is hiding, or no accelerator can fill    completeTraces  the CPU writes all traces at the start
//	the accelerator needs a trace                      Job.Given       it computes its copy from the given columns
//	the CPU extends a trace, or makes lookup columns   completeTrace   the CPU writes that trace, on its first use

// FillsPermutations reports whether an accelerator, which may be nil, can be given deferred traces.
func FillsPermutations(a Accelerator, f *field.Field) bool { return a != nil && a.FillsPermutations(f) }

// Given reports whether a table's trace is deferred, and if so returns the columns from which it is computed (see
// matrix.Deferred). An accelerator must not read such a trace itself, because its cells may not have been written.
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
