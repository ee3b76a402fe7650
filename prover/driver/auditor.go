//width:any

package driver

// An Auditor receives a commitment from KeyPlan.ExportCommitment, and chooses what it needs to check that commitment.
// An error ends the export. If Write fails, the next call of Begin or Sample returns that error.
type Auditor interface {
	// Weights fills dst with one element for each column of the tallest LDEs.
	Weights(dst []byte) error
	// Begin is called before each coset.
	Begin(done, cosets int) error
	// Write receives a piece of a part. It must not keep the data.
	Write(part int, offset int64, data []byte)
	// Sample is called when the count leaves from the leaf first on have been written. It returns the sampled leaves in
	// that range, and the number of sampled leaves before the range.
	Sample(first, count int) (leaves []int, before int, err error)
}
