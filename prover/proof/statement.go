package proof

import (
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/definition"
	"rpp-node/prover/field"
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
}

// TranscriptStart is the state of the challenger when the proof begins. Input and Output are the
// buffers of a challenger.State, in hexadecimal.
type TranscriptStart struct {
	Sponge []uint32 `json:"sponge"`
	Input  string   `json:"input"`
	Output string   `json:"output"`
}

// DescribeStatement returns the values and the digests that 'rpp-node verify --circuit' prints for a
// statement. It verifies nothing.
func DescribeStatement(s *system.System, st *verifier.Statement) CircuitStatement {
	digest := func(part *verifier.Statement) string {
		return fmt.Sprintf("%x", blake3.Sum256(definition.EncodeStatement(part)))
	}
	base := s.Ext.Base
	d := CircuitStatement{LogHeights: slices.Clone(st.LogHeights), Publics: canonical(base, st.Publics...)}
	if slices.ContainsFunc(st.Periodic, func(columns [][]field.Elem) bool { return len(columns) > 0 }) {
		for _, columns := range st.Periodic {
			d.Periodic = append(d.Periodic, canonical(base, columns...))
		}
		tables := len(st.Periodic)
		d.PeriodicDigest = digest(&verifier.Statement{LogHeights: make([]int, tables), Publics: make([][]field.Elem, tables), Periodic: st.Periodic})
	}
	if start := st.Start; len(start.Sponge)+len(start.Input)+len(start.Output) > 0 {
		d.Start = &TranscriptStart{canonical(base, start.Sponge)[0], hex.EncodeToString(start.Input), hex.EncodeToString(start.Output)}
		d.StartDigest = digest(&verifier.Statement{Start: start})
	}
	return d
}

func canonical(base *field.Field, lists ...[]field.Elem) [][]uint32 {
	out := make([][]uint32, len(lists))
	for i, list := range lists {
		out[i] = make([]uint32, len(list))
		for k, x := range list {
			out[i][k] = base.Uint(x)
		}
	}
	return out
}
