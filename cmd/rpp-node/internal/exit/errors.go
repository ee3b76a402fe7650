package exit

import (
	"errors"
	"fmt"
)

var ErrTargetMissed = errors.New("the plan misses the target")

// ErrFindings is the result of a check that has found likely mistakes in a circuit.
var ErrFindings = errors.New("the circuit has findings")

// UsageError is a mistake in the command line that the parser cannot see.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// UsageError marks err as a mistake of the user, which ends the command with exit code 2.
func UsageError(err error) error { return usageError{err} }

// IsUsageError reports whether err wraps an error that UsageError has marked.
func IsUsageError(err error) bool { return as[usageError](err) }

// StartUpError is a node that did not start.
type startUpError struct{ error }

func (e startUpError) Unwrap() error { return e.error }

// StartUpError marks err as the reason why a node did not start, which ends the command with exit code 3.
func StartUpError(err error) error { return startUpError{err} }

type statusError struct {
	error
	status int
}

func (e statusError) Unwrap() error { return e.error }

// WithStatus replaces the exit code of err.
func WithStatus(err error, status int) error { return statusError{err, status} }

// Status is an error that only sets the exit code, for a command that has already printed its
// result.
type Status int

func (e Status) Error() string { return fmt.Sprintf("exit status %d", int(e)) }

// ErrRejected is wrapped by rejections for which no lower-level package defines an error.
var ErrRejected = errors.New("rejected")

// ErrMaxWait is wrapped by the error of a command that has waited as long as its user allows.
var ErrMaxWait = errors.New("the time of --max-wait has passed")

// ErrSeedFile is wrapped by the error for a file that does not contain a seed.
var ErrSeedFile = errors.New("a seed file must contain exactly 32 raw bytes or 64 hexadecimal digits")
