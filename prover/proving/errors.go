package proving

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/family"
)

// The ways in which a request can be wrong, besides its witness.
var (
	// ErrKey says that a key is not the one that the spec names.
	ErrKey = driver.ErrKey
	// ErrSpec says that a spec asks for what its own key rules out.
	ErrSpec = engine.ErrSpec
	// ErrDigest says that the witness is not the one that the spec names. Whoever
	// delivered it is to blame, not whoever asked.
	ErrDigest = engine.ErrDigest
)

// ErrFault says that a proof went wrong whose witness is right: whoever asked is not to blame.
var ErrFault = driver.ErrFault

// InvalidWitness says that a witness proves nothing: it cannot be read, it breaks the
// circuit, or it is of another statement than the spec's.
type InvalidWitness = engine.InvalidWitness

// MemoryError says that a proof does not fit. Both are in bytes.
type MemoryError = engine.MemoryError

// BusError is an unbalanced bus. Unlike air.BalanceError it omits the message, whose fields are
// cells of the witness.
type BusError = engine.BusError

var (
	// ErrNoValues refuses to prove with a definition that lacks its preprocessed values.
	ErrNoValues = engine.ErrNoValues
	// ErrCommitment refuses a definition whose preprocessed values contradict its commitment.
	ErrCommitment = engine.ErrCommitment
	// ErrTooFewChunks is wrapped by Diagnose's error for valid traces whose quotient does not fit.
	ErrTooFewChunks = engine.ErrTooFewChunks
)

// Code is the stable name of a reason for which a proof file is rejected.
type Code = engine.Code

// The codes of this package; codes are never reused. Rejections of the proof itself keep
// the verifier's codes, V001 and on.
const (
	CodeFile        Code = engine.CodeFile
	CodeFamily      Code = engine.CodeFamily
	CodeVariant     Code = family.CodeVariant
	CodeProfile     Code = family.CodeProfile
	CodeHash        Code = engine.CodeHash
	CodeField       Code = engine.CodeField
	CodeChain       Code = family.CodeChain
	CodeFingerprint Code = engine.CodeFingerprint
	CodePublics     Code = engine.CodePublics
	CodeHeights     Code = family.CodeHeights
	CodeFloor       Code = family.CodeFloor
	CodeStatement   Code = family.CodeStatement
)

// CodeMinVersion rejects a sound proof of a circuit version below the minimum that the caller of
// Judge or Begin requires; see CheckMinVersion.
const CodeMinVersion Code = family.CodeMinVersion

// Codes lists the codes of this package, in order: tests hit each.
func Codes() []Code {
	return []Code{
		CodeFile, CodeFamily, CodeVariant, CodeProfile, CodeHash, CodeField, CodeChain,
		CodeFingerprint, CodePublics, CodeHeights, CodeFloor, CodeStatement,
	}
}

// Rejection says that a proof file is not what the spec asks for.
type Rejection = engine.Rejection
