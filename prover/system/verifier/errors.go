//width:any

package verifier

import (
	"errors"
	"fmt"
)

// The rejections that this package makes itself.
var (
	ErrInstanceCount = errors.New("verifier: wrong number of instances")
	ErrDegreeBits    = errors.New("verifier: table heights differ from the expected ones")
	ErrCapPresence   = errors.New("verifier: the permutation commitment or the random commitment is missing, or is present although the circuit does not use it")
	ErrOpenedWidth   = errors.New("verifier: wrong number of opened values")
	ErrTerminals     = errors.New("verifier: a lookup terminal is missing, or is present for a table without lookups")
)

// Code is the stable name of a rejection.
type Code string

// Error is a rejection.
type Error struct {
	Code Code
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("proof rejected (%s): %v", e.Code, e.Err) }

// Unwrap gives the cause.
func (e *Error) Unwrap() error { return e.Err }
