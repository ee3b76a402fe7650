package codec

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
)

// Cap is a commitment: the layer of a tree that the proof shows.
type Cap []merkle.Digest

// ProofOf is a batch-STARK proof. A uni-STARK proof is held as a batch of one table.
type ProofOf[T field.Element] struct {
	Main        Cap
	Permutation Cap // nil if no table has lookups
	Quotient    Cap
	Instances   []OpenedOf[T]
	FRI         FRIProofOf[T]
	Terminals   []*T // one for each table, nil where it has no lookups
	DegreeBits  []uint64

	// Proof-of-work witnesses of format 0.8.
	LookupPoW *field.Elem // before the lookup challenges; nil if no table has lookups
	OODPoW    field.Elem  // before ζ

	// The parts that only a hiding proof has.
	Random Cap // the commitment to the random polynomials
	// Codewords are the opened values of the random columns, by commitment, matrix and point.
	Codewords [][][][]T
}

// OpenedOf are the values of one table's columns at ζ and ζ·ω. Next-row and preprocessed
// lists are nil where the table does not open them.
type OpenedOf[T field.Element] struct {
	MainLocal []T
	MainNext  []T
	PrepLocal []T
	PrepNext  []T
	Quotient  [][]T // for each chunk, its D base columns
	PermLocal []T   // base columns of the permutation trace
	PermNext  []T
	Random    []T // base columns of the random polynomial; nil unless the proof hides
}

// FRIProofOf is the low-degree test's part of a proof.
type FRIProofOf[T field.Element] struct {
	Commits   []Cap
	CommitPoW []field.Elem
	Inputs    []BatchOpening      // one for each commitment
	Rounds    []RoundOpeningOf[T] // one for each fold
	FinalPoly []T
	QueryPoW  field.Elem
	BatchPoW  field.Elem // before the batching challenge, in format 0.8
}

// BatchOpening opens the rows of one commitment at every query.
type BatchOpening struct {
	Rows     [][][]field.Elem // query, matrix, column
	Siblings []merkle.Digest
	Salts    [][][]field.Elem // like Rows; nil if the tree has no salts
}

// RoundOpeningOf opens one round's codeword at every query: the other values of the
// query's row.
type RoundOpeningOf[T field.Element] struct {
	LogArity uint8 // not encoded in format 0.8
	Values   [][]T // query, sibling
	Siblings []merkle.Digest
	Salts    [][][]field.Elem // like those of a BatchOpening with one matrix
}
