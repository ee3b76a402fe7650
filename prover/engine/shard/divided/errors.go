//width:any

package divided

import "errors"

// The directive above says that this file does not depend on the width of a field element. The generated 64-bit prover
// (prover/goldilocks) therefore uses an alias of this error instead of a copy.

// ErrCommitment means that a proving key's preprocessed values do not hash to the commitment that the circuit declares.
var ErrCommitment = errors.New("the preprocessed values do not match the preprocessed commitment")
