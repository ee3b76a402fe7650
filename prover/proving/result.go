//width:any

package proving

import (
	"rpp-node/prover/container"
	"rpp-node/prover/soundness"
)

// Cost is what a proof will take, for admission and placing.
type Cost struct {
	Cells     uint64 // of the traces
	PeakBytes int64  // of the process that makes it
	// Bits are the fewest proven bits that its proofs may have.
	Bits float64
}

// Made is a proof just made.
type Made struct {
	File   *container.File
	Report soundness.Report
	Cells  uint64 // of the traces
}
