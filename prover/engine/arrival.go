//width:any

package engine

import "errors"

// Arrival follows a witness that is still being written to the memory from which a participant of a split reads it.
type Arrival interface {
	// Await returns once the first n bytes of the witness have arrived, or with an error if they never will. The last byte
	// arrives only when the whole witness is known to have its digest.
	Await(n int64) error
	// Due reports whether the participant's task is waiting, so that optional work would delay it.
	Due() bool
}

// ErrNotPrepared says that a participant cannot begin its work before the witness is complete.
var ErrNotPrepared = errors.New("engine: this job cannot be prepared")
