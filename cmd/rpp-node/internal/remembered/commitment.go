package remembered

import "fmt"

const commitmentFormat = "rpp-commitment-1"

// Commitment is a preprocessed commitment that has been computed for a definition file.
type Commitment struct {
	Format string `json:"format"`
	// Field is the last field of the definition's body, with its length.
	Field []byte `json:"commitment"`
	// Fingerprint is the digest of the body with that field.
	Fingerprint []byte `json:"fingerprint"`
}

func commitmentFile(definition [32]byte) string { return fmt.Sprintf("commitment-%x.json", definition) }

// CommitmentOf returns the commitment that is remembered for the digest of a definition.
func CommitmentOf(definition [32]byte) (c Commitment, err error) {
	err = read(commitmentFile(definition), commitmentFormat, &c, &c.Format)
	return c, err
}

// SetCommitment remembers the commitment for the digest of a definition.
func SetCommitment(definition [32]byte, c Commitment) error {
	c.Format = commitmentFormat
	return write(commitmentFile(definition), c)
}
