//width:any

package engine

import (
	"errors"
	"fmt"

	"rpp-node/prover/air"
)

// ErrTooFewChunks is wrapped by Diagnose's error for valid traces whose quotient does not fit.
var ErrTooFewChunks = errors.New("the constraints have a higher degree than the circuit declares")

// BusError is an unbalanced bus. Unlike air.BalanceError it omits the message, whose fields are
// cells of the witness.
type BusError struct {
	Bus        string // or the table's name for a local lookup
	Table      string // where the unbalanced message occurs
	TableIndex int
	Row        int
	SharedName bool // another table has the same name, so the text includes TableIndex
}

func (e *BusError) Error() string {
	text := fmt.Sprintf("bus %q is not balanced: the message of table %q, row %d, is not received as often as it is sent", e.Bus, e.Table, e.Row)
	if e.SharedName {
		text = fmt.Sprintf("table %d of the batch: %s", e.TableIndex, text)
	}
	return fmt.Sprintf("%v: %s", air.ErrWitness, text)
}

// Unwrap makes errors.Is(err, air.ErrWitness) hold.
func (e *BusError) Unwrap() error { return air.ErrWitness }
