//width:any

package engine

import (
	"rpp-node/prover/definition/container"
	"rpp-node/prover/system/soundness"
)

// Cost is the predicted cost of a proof, by which a job is admitted and placed.
type Cost struct {
	Cells     uint64 // of the traces
	PeakBytes int64  // of the process that makes it
	// Bits are the fewest proven bits that its proofs may have.
	Bits float64
}

// Made is a finished proof.
type Made struct {
	File   *container.File
	Report soundness.Report
	Cells  uint64 // of the traces
}
