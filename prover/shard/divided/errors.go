//width:any

package divided

import "errors"

// ErrCommitment means that the digests of a key's shards do not hash to the circuit's commitment.
var ErrCommitment = errors.New("the preprocessed values do not match the preprocessed commitment")
