//width:any

package proving

import (
	"errors"
	"fmt"

	"rpp-node/prover/driver"
)

// The ways in which a request can be wrong, besides its witness.
var (
	// ErrKey says that a key is not the one that the spec names.
	ErrKey = driver.ErrKey
	// ErrSpec says that a spec asks for what its own key rules out.
	ErrSpec = errors.New("proving: the spec contradicts its key")
	// ErrDigest says that the witness is not the one that the spec names. Whoever
	// delivered it is to blame, not whoever asked.
	ErrDigest = errors.New("proving: the witness does not match the digest in the spec")
)

// ErrFault says that a proof went wrong whose witness is right: whoever asked is not to blame.
var ErrFault = driver.ErrFault

// InvalidWitness says that a witness proves nothing: it cannot be read, it breaks the
// circuit, or it is of another statement than the spec's.
type InvalidWitness struct {
	// Broken says that the witness could be expanded, and breaks a constraint or a bus.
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

// Code is the stable name of a reason for which a proof file is rejected.
type Code string

// The codes of this package; codes are never reused. Rejections of the proof itself keep
// the verifier's codes, V001 and on.
const (
	CodeFile        Code = "J001-proof-file"
	CodeFamily      Code = "J002-family"
	CodeVariant     Code = "J003-variant"
	CodeProfile     Code = "J004-profile"
	CodeHash        Code = "J005-hash"
	CodeField       Code = "J006-field"
	CodeChain       Code = "J007-chain-id"
	CodeFingerprint Code = "J008-fingerprint"
	CodePublics     Code = "J009-public-values"
	CodeHeights     Code = "J010-heights"
	CodeFloor       Code = "J011-below-floor"
	CodeStatement   Code = "J012-statement"
)

// CodeMinVersion rejects a sound proof of a circuit version below the minimum that the caller of
// Judge or Begin requires; see CheckMinVersion.
const CodeMinVersion Code = "J013-min-version"

// Codes lists the codes of this package, in order: tests hit each.
func Codes() []Code {
	return []Code{
		CodeFile, CodeFamily, CodeVariant, CodeProfile, CodeHash, CodeField, CodeChain,
		CodeFingerprint, CodePublics, CodeHeights, CodeFloor, CodeStatement,
	}
}

// Rejection says that a proof file is not what the spec asks for.
type Rejection struct {
	Code Code
	Err  error
}

func (e *Rejection) Error() string { return fmt.Sprintf("proof rejected (%s): %v", e.Code, e.Err) }

// Unwrap gives the cause.
func (e *Rejection) Unwrap() error { return e.Err }
