//width:any

package divided

import "errors"

// ErrCommitment says that the shards of a key do not lead to the circuit's commitment.
var ErrCommitment = errors.New("the preprocessed values do not match the preprocessed commitment")
