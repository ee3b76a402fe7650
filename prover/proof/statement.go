package proof

import (
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
	"rpp-node/prover/usercircuit/custom"
)

// CircuitStatement is the whole statement of a proof of a user's own circuit. Its lists have one
// entry for each table, and its field elements are canonical.
type CircuitStatement struct {
	LogHeights []int      `json:"log_heights"`
	Publics    [][]uint32 `json:"public_values"`
	// Periodic holds one period of each periodic column. It is nil if no table has such a column.
	Periodic [][][]uint32 `json:"periodic_columns,omitempty"`
	// Start is nil if the transcript has observed nothing before the proof.
	Start *TranscriptStart `json:"transcript_start,omitempty"`
	// Each digest is the hexadecimal BLAKE3 digest of a statement file that has only that part. It is
	// empty if the part is nil.
	PeriodicDigest string `json:"periodic_digest,omitempty"`
	StartDigest    string `json:"transcript_start_digest,omitempty"`
	// For Goldilocks, these fields take the place of Publics and Periodic, which are nil. The values are in
	// decimal, because many readers of JSON round numbers above 2^53.
	Publics64  [][]string   `json:"public_values_64,omitempty"`
	Periodic64 [][][]string `json:"periodic_columns_64,omitempty"`
}

// TranscriptStart is the state of the challenger when the proof begins. Input and Output are the
// buffers of a challenger.State, in hexadecimal.
type TranscriptStart struct {
	Sponge []uint32 `json:"sponge"`
	Input  string   `json:"input"`
	Output string   `json:"output"`
	// Sponge64 takes the place of Sponge for Goldilocks.
	Sponge64 []string `json:"sponge_64,omitempty"`
}

// DescribeStatement returns the values and the digests that 'rpp-node verify --circuit' prints for a
// statement. It verifies nothing.
func DescribeStatement(s *system.System, st *verifier.Statement) CircuitStatement {
	return describe(custom.ValuesOf(s, st))
}

func describe(v custom.StatementValues) CircuitStatement {
	return CircuitStatement{v.LogHeights, v.Publics, v.Periodic, (*TranscriptStart)(v.Start), v.PeriodicDigest, v.StartDigest, v.Publics64, v.Periodic64}
}
