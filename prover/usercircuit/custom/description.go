//width:any

package custom

import (
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

// Scheme is the part of a definition that comes from the user's configuration.
type Scheme struct {
	Format system.Format
	Kind   system.Kind
	Field  string
	// ElementBytes is the size of an element in memory and in files, and ElementBits that of the modulus.
	ElementBytes, ElementBits int
	Degree                    int // of the extension
	Hash                      merkle.Kind
	Challenger                challenger.Kind
	OwnConstants              bool // of Poseidon2
	FRI                       fri.Params
	FoldCapHeight             int
	// FRI has the other two kinds of grinding.
	LookupPoWBits, OODPoWBits, BatchPoWBits int
	Hiding                                  system.Hiding
}

// Hides reports whether the circuit's proofs hide their witness.
func (s Scheme) Hides() bool { return s.Hiding != system.Hiding{} }

// Table counts the parts of a table.
type Table struct {
	Name                                             string
	Width, PrepWidth, Periodic, Publics, Constraints int
	Chunks                                           int // of the quotient
	PrepLogHeight                                    int // only if PrepWidth is not 0
	MaxLogHeight                                     int // that the field allows
	LeastHidingRows                                  int // only if the circuit hides
}

// Lookup describes one lookup column.
type Lookup struct {
	Kind             string // local, global or exclusive
	Bus              string
	Messages, Degree int
}

// StatementValues has the fields of proof.CircuitStatement.
type StatementValues struct {
	LogHeights     []int            `json:"log_heights"`
	Publics        [][]uint32       `json:"public_values"`
	Periodic       [][][]uint32     `json:"periodic_columns,omitempty"`
	Start          *TranscriptStart `json:"transcript_start,omitempty"`
	PeriodicDigest string           `json:"periodic_digest,omitempty"`
	StartDigest    string           `json:"transcript_start_digest,omitempty"`
	Publics64      [][]string       `json:"public_values_64,omitempty"`
	Periodic64     [][][]string     `json:"periodic_columns_64,omitempty"`
}

// TranscriptStart has the fields of proof.TranscriptStart.
type TranscriptStart struct {
	Sponge   []uint32 `json:"sponge"`
	Input    string   `json:"input"`
	Output   string   `json:"output"`
	Sponge64 []string `json:"sponge_64,omitempty"`
}
