//width:any

package registered

import (
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/handover"
	"rpp-node/prover/internal/blake3sum"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// Job is what is known about a proof before it is made.
type Job struct {
	Statement *verifier.Statement // nil for Goldilocks
	// Cost counts all the work in Cells, scaled so that a cell takes about as long as a trace cell
	// of a built-in family. Its Bits are the proven ones.
	Cost            engine.Cost
	ConjecturedBits float64
	// Soundness has the terms of the bounds, and the warning for a circuit with a flaw.
	Soundness soundness.Report
	// FrugalBytes is the least memory in which a device with the default key makes the proof, which takes longer then. It
	// does not exceed Cost.PeakBytes. Another key may need less (see Plans).
	FrugalBytes int64
	// Split says how the work and the memory divide among devices.
	Split engine.Split
	// KeyCells is the part of Cost.Cells that a device saves if it has the circuit's key.
	KeyCells uint64
	// WitnessBytes is the exact size of the witness.
	WitnessBytes int64
	// ProofBytesMax bounds the size of the proof file, which contains the statement and the proof.
	ProofBytesMax int64
}

// Witness is the witness of a job, as a device has it.
type Witness struct {
	Bytes []byte
	// Checked says that the bytes are known to have the digest in the job's spec.
	Checked bool
	// Handover, if set, replaces both. It holds the checked witness, which a split or frugal proof then takes over.
	Handover *handover.Witness
}

// Record is what a cluster's log keeps about the memory of a job.
type Record struct {
	WitnessBytes int64
	// MemoryBytes is Job.Cost.PeakBytes or Job.FrugalBytes. The log does not say which.
	MemoryBytes int64
	// BaseBytes is that of Job.Split, or 0.
	BaseBytes int64
}

// Record returns the record from which Plans gives the exact plans of the job.
func (j Job) Record() Record {
	return Record{WitnessBytes: j.WitnessBytes, MemoryBytes: j.FrugalBytes, BaseBytes: j.Split.SeatBytes}
}

// Digest returns the digest of a witness that is given as pieces.
func Digest(pieces [][]byte) [32]byte { return DigestOn(parallel.On(1), pieces) }

// DigestOn is Digest with a loop that calls body over ranges that cover [0, n), perhaps concurrently.
func DigestOn(each func(n int, body func(from, to int)), pieces [][]byte) [32]byte {
	return blake3sum.Sum(each, pieces...)
}
