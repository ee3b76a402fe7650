//width:any

package registered

import (
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/driver"
	"rpp-node/prover/proving"
	"rpp-node/prover/soundness"
	"rpp-node/prover/verifier"
)

// Job is what is known about a proof before it is made.
type Job struct {
	Statement *verifier.Statement // nil for Goldilocks
	// Cost counts all the work in Cells, scaled so that a cell takes about as long as a trace cell
	// of a built-in family. Its Bits are the proven ones. They are 0 if Poseidon2 is weakened, because
	// a cluster records the figure without the definition, and compares it with the operator's floor.
	Cost            proving.Cost
	ConjecturedBits float64
	// Soundness has the terms of the bounds, which assume a secure hash.
	Soundness soundness.Report
	// FrugalBytes is the least memory in which a device makes the proof, which takes longer then. It
	// does not exceed Cost.PeakBytes.
	FrugalBytes int64
	// Split says how the work and the memory divide among devices.
	Split driver.Split
	// WitnessBytes is the exact size of the witness.
	WitnessBytes int64
	// ProofBytesMax bounds the size of the proof file, which contains the statement and the proof.
	ProofBytesMax int64
}

// SecurityWarning returns the warning for the bits that a cluster has recorded for a job, or an empty
// string. It needs no definition: only a weakened Poseidon2, or tables of at most two rows, leave a
// job with conjectured bits but without proven bits.
func SecurityWarning(proven, conjectured float64, logHeights []int) string {
	if proven > 0 || conjectured == 0 {
		return ""
	}
	cause := "The circuit's Poseidon2 is weakened by fewer rounds or degenerate constants"
	if !slices.ContainsFunc(logHeights, func(h int) bool { return h > 1 }) {
		cause = "The tables are too short, or the circuit's Poseidon2 is weakened"
	}
	return cause + ", so no bits are proven, and the conjectured bits may not hold. 'rpp-node circuits inspect' shows the details."
}

// Digest returns the digest of a witness that is given as pieces.
func Digest(pieces [][]byte) [32]byte {
	h := blake3.New()
	for _, piece := range pieces {
		_, _ = h.Write(piece) // a hash never fails
	}
	return [32]byte(h.Sum(nil))
}
