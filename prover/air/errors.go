//width:any

package air

import (
	"errors"
	"fmt"
)

// ErrCircuit is wrapped by every error of Validate.
var ErrCircuit = errors.New("invalid circuit")

// ErrPeriodic is wrapped by every error of CheckPeriodic.
var ErrPeriodic = errors.New("invalid periodic columns")

// ErrWitness is wrapped by every error of Check: the traces do not satisfy the circuit.
var ErrWitness = errors.New("witness does not satisfy the circuit")

// ConstraintError is a constraint that does not vanish.
type ConstraintError struct {
	Table      string
	Constraint int // place in the table's assertion order
	Row        int
	TableIndex int  // place of the table in the circuit
	SharedName bool // another table has the same name, so the text includes TableIndex
}

func (e *ConstraintError) Error() string {
	return fmt.Sprintf("%v: %stable %q: constraint %d does not vanish on row %d", ErrWitness, indexNote(e.SharedName, e.TableIndex), e.Table, e.Constraint, e.Row)
}

// Unwrap makes errors.Is(err, ErrWitness) hold.
func (e *ConstraintError) Unwrap() error { return ErrWitness }
