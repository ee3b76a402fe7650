package aggregate

import (
	"errors"
	"fmt"
)

// The errors of this package wrap one of these, bundle.ErrLink, or a rejection of the verifier. If
// an input or a child is at fault, they also wrap a *bundle.ChildError that identifies it.
var (
	// ErrFile is a file that is not a well-formed aggregate.
	ErrFile = errors.New("invalid aggregate file")
	// ErrInput is a proof that may be valid, but that no program takes.
	ErrInput = errors.New("the proof cannot be aggregated")
	// ErrSet is an aggregate of another chain, or of a set that this release does not accept.
	ErrSet = errors.New("the aggregate belongs to another set")
	// ErrItems is a list of items that is malformed, or that is not the list of the aggregate.
	ErrItems = errors.New("the items do not match the aggregate")
	// ErrUnseen means that the items are correct, but that they do not show every leaf.
	ErrUnseen = errors.New("the items are incomplete")
	// ErrProgram is a defect of this software or of the machine that runs it: a program refuses a
	// child that the native verifier accepts, or does not have its listed commitment.
	ErrProgram = errors.New("internal error in a program of the aggregate")
)

var errOtherInputs = fmt.Errorf("%w: they list other inputs or another order, or the file of the last step is missing", ErrItems)

// otherChainError is the ErrSet for an aggregate of another chain.
type otherChainError struct{ got, want uint64 }

func (e otherChainError) Error() string {
	return fmt.Sprintf("the aggregate is bound to chain %d, not %d", e.got, e.want)
}

func (otherChainError) Unwrap() error { return ErrSet }
