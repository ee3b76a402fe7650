//width:any

package definition

import (
	"errors"
)

// The limits of the files. Those of a circuit's parts are air.PackedLimits.
const (
	MaxBodyBytes      = 64 << 20
	MaxValuesBytes    = 16 << 30
	MaxStatementBytes = 256 << 20
	MaxTracesBytes    = 256 << 30
	MaxProofBytes     = 1 << 30
	MaxNameBytes      = 1 << 10
	// MaxChunks bounds the quotient chunks of all tables together.
	MaxChunks = 1 << 16

	// MaxBytes bounds a whole definition file.
	MaxBytes = MaxBodyBytes + numberBytes + MaxValuesBytes
)

var (
	// ErrFile is wrapped by the errors for a file that is damaged, or of another kind or version.
	ErrFile = errors.New("invalid file")
	// ErrTooLarge is wrapped by the errors for a file that exceeds a limit.
	ErrTooLarge = errors.New("too large")
	// ErrMismatch is wrapped by the errors for a statement or traces that belong to another circuit.
	ErrMismatch = errors.New("the files do not belong together")
)
