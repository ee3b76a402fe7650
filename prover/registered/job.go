//width:any

package registered

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/handover"
	"rpp-node/prover/internal/blake3sum"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/soundness"
	"rpp-node/prover/verifier"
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
	// FrugalBytes is the least memory in which a device makes the proof, which takes longer then. It
	// does not exceed Cost.PeakBytes.
	FrugalBytes int64
	// Split says how the work and the memory divide among devices.
	Split driver.Split
	// KeyCells is the part of Cost.Cells that a device saves if it has the circuit's key.
	KeyCells uint64
	// DividesKey says that each device of a split builds only its own part of that key.
	DividesKey bool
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

// ThreadModel says how much less memory than a job's demand a device needs. That demand must do for any number of threads.
type ThreadModel struct {
	// NormalBytes and LeastBytes are lower bounds of Job.Cost.PeakBytes and Job.FrugalBytes.
	NormalBytes, LeastBytes int64
	// Normal and Least are the savings against Job.Cost.PeakBytes and Job.FrugalBytes. Index 0 is for one thread.
	Normal, Least []int64
	// AllBlocksSaving is how much less a participant with all blocks needs than a Split with these BlockBytes says. That
	// Split leaves room for an overload, which cannot happen to such a participant.
	BlockBytes, AllBlocksSaving int64
	// FrugalBelow is the memory below which a device with any number of threads makes the whole proof in frugal mode.
	FrugalBelow int64
	// FrugalSeatBytes is what a coordinator in frugal mode needs in place of the blocks of that Split.
	FrugalSeatBytes int64
	// FrugalEven says that such a coordinator uses an even plan.
	FrugalEven bool
	// CardBytes is what the job takes of a GPU, or 0 if no GPU supports its circuit. The GPU's process needs TakeoverBytes
	// more than normal mode, because its CPU may have to finish the proof.
	CardBytes, TakeoverBytes int64
	// RepeatedKeyCells is the work on the key that every participant of a split does in its first proof of the circuit.
	RepeatedKeyCells uint64
}

// Savings returns what a device with 1, 2, … threads saves of a demand, which is Job.Cost.PeakBytes or Job.FrugalBytes.
// The log does not record which of them it is, so a demand that could be either gets the smaller saving.
func (m ThreadModel) Savings(demand int64) []int64 {
	savings := make([]int64, len(m.Least))
	shortfall := max(0, m.LeastBytes-demand) // Another release may have predicted less.
	for i, saving := range m.Least {
		if demand >= m.NormalBytes {
			saving = min(saving, m.Normal[i])
		}
		savings[i] = max(0, saving-shortfall)
	}
	return savings
}

// Digest returns the digest of a witness that is given as pieces.
func Digest(pieces [][]byte) [32]byte { return DigestOn(parallel.On(1), pieces) }

// DigestOn is Digest with a loop that calls body over ranges that cover [0, n), perhaps concurrently.
func DigestOn(each func(n int, body func(from, to int)), pieces [][]byte) [32]byte {
	return blake3sum.Sum(each, pieces...)
}
