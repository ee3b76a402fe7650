//width:any

package driver

// The width:any directive above says that this file does not depend on the width of a field element, so the generator
// of prover/goldilocks (the prover for a 64-bit field) does not copy it.

// An Auditor receives the commitment to the preprocessed columns from KeyPlan.ExportCommitment, which computes their
// low-degree extensions (LDEs) one coset at a time. It does not receive the tallest LDEs in full. Instead, it chooses a
// weight for each column and a sample of Merkle leaves, and checks the commitment with the weighted sum of each row and
// with the sampled rows.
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
	// range, and the number of sampled leaves before the range.
	Sample(first, count int) (leaves []int, before int, err error)
}
