//width:any

package engine

import (
	"errors"
	"fmt"

	"rpp-node/prover/engine/shard/divided"
)

// The ways in which a request can be wrong, besides its witness.
var (
	// ErrSpec says that a spec asks for what its own key rules out.
	ErrSpec = errors.New("engine: the spec contradicts its key")
	// ErrDigest says that the witness differs from the witness that the spec names. The fault lies
	// with its delivery, not with the job.
	ErrDigest = errors.New("engine: the witness does not match the digest in the spec")
)

// InvalidWitness says that a witness proves nothing: it cannot be read, it breaks the
// circuit, or it is of another statement than the spec's.
type InvalidWitness struct {
	// Broken says that the witness is well formed, but its traces break a constraint or a bus.
	Broken bool
	Err    error
}

func (e *InvalidWitness) Error() string { return e.Err.Error() }

// Unwrap gives the cause.
func (e *InvalidWitness) Unwrap() error { return e.Err }

// MemoryError says that a proof does not fit. Both are in bytes.
type MemoryError struct{ Need, Limit int64 }

func (e *MemoryError) Error() string {
	return fmt.Sprintf("the proof needs %d MiB, but the limit is %d MiB", Mebibytes(e.Need), e.Limit>>20)
}

var (
	// ErrNoValues refuses to prove with a definition that lacks its preprocessed values.
	ErrNoValues = errors.New("the definition lacks the values of its preprocessed columns, so it can only be used for verifying")
	// ErrCommitment refuses a definition whose preprocessed values contradict its commitment.
	ErrCommitment = divided.ErrCommitment
)
