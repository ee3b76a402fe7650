//width:any

package codec

import "errors"

// The ways in which bytes can fail to be a proof.
var (
	ErrTruncated    = errors.New("proof: input ends early")
	ErrTrailing     = errors.New("proof: unexpected bytes after the end")
	ErrNonCanonical = errors.New("proof: non-canonical encoding")
	ErrTooLarge     = errors.New("proof: too large")
	ErrHiding       = errors.New("proof: the proof is a hiding proof, but the circuit does not hide")
)
