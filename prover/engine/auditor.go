//width:any

package engine

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// An Auditor stands for a client, such as the Rust crate, that has this prover compute the Merkle commitment to a
// circuit's preprocessed columns and wants to check the result. Sending it all the low-degree extensions (LDEs) under
// the tree would take too much data. Of the tallest LDEs, it therefore gets only two things:
//
//   - It gets the weighted sum of each row, with weights of its choice. This shows an accidental error in any cell.
//   - It gets the whole rows at a sample of the Merkle leaves, also of its choice.
//
// KeyPlan.ExportCommitment calls Weights first. It then computes the LDEs one coset at a time. For each coset, it calls
// Begin, writes the tree's nodes, the shorter LDEs and the sums, and then writes the rows that Sample asks for.
//
// An error ends the export. Write has no result, so an implementation reports a failed write from its next call of
// Begin or Sample.
type Auditor interface {
	// Weights fills dst with one encoded field element for each column of the tallest LDEs.
	Weights(dst []byte) error
	// Begin is called before each coset, with the number of finished cosets and the number of all cosets.
	Begin(done, cosets int) error
	// Write receives the bytes at an offset of one output stream, called a part (see KeyPlan.ExportCommitment). It must
	// not keep the data.
	Write(part int, offset int64, data []byte)
	// Sample is called when the leaves [first, first+count) have been written. It returns the sampled leaves in that
	// range, and the number of sampled leaves before the range. For the sample {1, 5, 6, 9}, Sample(4, 4) returns
	// {5, 6} and 1.
	Sample(first, count int) (leaves []int, before int, err error)
}
