//width:any

package driver

// An Auditor receives the commitment to the preprocessed columns from KeyPlan.ExportCommitment. It does not receive the
// tallest LDEs in full. Instead, it chooses weights and a sample of leaves, and checks the commitment with the weighted
// sum of each row and with the sampled rows.
//
// An error ends the export. If Write fails, the next call of Begin or Sample returns that error.
type Auditor interface {
	// Weights fills dst with one element for each column of the tallest LDEs.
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
