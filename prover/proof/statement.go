package proof

import (
	"rpp-node/prover/custom"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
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
	// For Goldilocks, these fields take the place of Publics and Periodic, which are nil.
	Publics64  [][]uint64   `json:"public_values_64,omitempty"`
	Periodic64 [][][]uint64 `json:"periodic_columns_64,omitempty"`
}

// TranscriptStart is the state of the challenger when the proof begins. Input and Output are the
// buffers of a challenger.State, in hexadecimal.
type TranscriptStart struct {
	Sponge []uint32 `json:"sponge"`
	Input  string   `json:"input"`
	Output string   `json:"output"`
	// Sponge64 takes the place of Sponge for Goldilocks.
	Sponge64 []uint64 `json:"sponge_64,omitempty"`
}

// DescribeStatement returns the values and the digests that 'rpp-node verify --circuit' prints for a
// statement. It verifies nothing.
func DescribeStatement(s *system.System, st *verifier.Statement) CircuitStatement {
	return narrow(custom.ValuesOf(s, st))
}

// describe puts the values of a statement into the fields for their width.
func describe(c custom.Circuit, st custom.Statement) CircuitStatement {
	v := st.Values()
	if c.Scheme().ElementBits <= 32 {
		return narrow(v)
	}
	d := CircuitStatement{LogHeights: v.LogHeights, Publics64: v.Publics, Periodic64: v.Periodic, PeriodicDigest: v.PeriodicDigest, StartDigest: v.StartDigest}
	if v.Start != nil {
		d.Start = &TranscriptStart{Sponge64: v.Start.Sponge, Input: v.Start.Input, Output: v.Start.Output}
	}
	return d
}

// narrow converts the values of a statement over a 31-bit field.
func narrow(v custom.StatementValues) CircuitStatement {
	d := CircuitStatement{LogHeights: v.LogHeights, Publics: words(v.Publics...), PeriodicDigest: v.PeriodicDigest, StartDigest: v.StartDigest}
	for _, columns := range v.Periodic {
		d.Periodic = append(d.Periodic, words(columns...))
	}
	if v.Start != nil {
		d.Start = &TranscriptStart{Sponge: words(v.Start.Sponge)[0], Input: v.Start.Input, Output: v.Start.Output}
	}
	return d
}

func words(lists ...[]uint64) [][]uint32 {
	out := make([][]uint32, len(lists))
	for i, list := range lists {
		out[i] = make([]uint32, len(list))
		for k, x := range list {
			out[i][k] = uint32(x)
		}
	}
	return out
}
