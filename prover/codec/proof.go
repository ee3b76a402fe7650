package codec

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// Cap is a commitment: the layer of a tree that the proof shows.
type Cap []merkle.Digest

// Proof is a batch-STARK proof. A uni-STARK proof is held as a batch of one table.
type Proof struct {
	Main        Cap
	Permutation Cap // nil if no table has lookups
	Quotient    Cap
	Instances   []Opened
	FRI         FRIProof
	Terminals   []*field.E // one for each table, nil where it has no lookups
	DegreeBits  []uint64

	// Proof-of-work witnesses of format 0.8.
	LookupPoW *field.Elem // before the lookup challenges; nil if no table has lookups
	OODPoW    field.Elem  // before ζ

	// The parts that only a hiding proof has.
	Random Cap // the commitment to the random polynomials
	// Codewords are the opened values of the random columns, by commitment, matrix and point.
	Codewords [][][][]field.E
}

// Opened are the values of one table's columns at ζ and ζ·ω. Next-row and preprocessed
// lists are nil where the table does not open them.
type Opened struct {
	MainLocal []field.E
	MainNext  []field.E
	PrepLocal []field.E
	PrepNext  []field.E
	Quotient  [][]field.E // for each chunk, its D base columns
	PermLocal []field.E   // base columns of the permutation trace
	PermNext  []field.E
	Random    []field.E // base columns of the random polynomial; nil unless the proof hides
}

// FRIProof is the low-degree test's part of a proof.
type FRIProof struct {
	Commits   []Cap
	CommitPoW []field.Elem
	Inputs    []BatchOpening // one for each commitment
	Rounds    []RoundOpening // one for each fold
	FinalPoly []field.E
	QueryPoW  field.Elem
	BatchPoW  field.Elem // before the batching challenge, in format 0.8
}

// BatchOpening opens the rows of one commitment at every query.
type BatchOpening struct {
	Rows     [][][]field.Elem // query, matrix, column
	Siblings []merkle.Digest
	Salts    [][][]field.Elem // like Rows; nil if the tree has no salts
}

// RoundOpening opens one round's codeword at every query: the other values of the
// query's row.
type RoundOpening struct {
	LogArity uint8       // not encoded in format 0.8
	Values   [][]field.E // query, sibling
	Siblings []merkle.Digest
	Salts    [][][]field.Elem // like those of a BatchOpening with one matrix
}
