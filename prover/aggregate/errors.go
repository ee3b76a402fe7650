package aggregate

import "errors"

// The errors of this package wrap one of these, bundle.ErrLink, or a rejection of the verifier. If
// an input or a child is at fault, they also wrap a *bundle.ChildError that identifies it.
var (
	// ErrFile is a file that is not a well-formed aggregate.
	ErrFile = errors.New("invalid aggregate file")
	// ErrInput is a proof that may be valid, but that no program takes.
	ErrInput = errors.New("the proof cannot be aggregated")
	// ErrSet is an aggregate of another chain, or of a set that this release does not list.
	ErrSet = errors.New("the aggregate belongs to another set")
	// ErrItems is a list of items that is malformed, or that is not the list of the aggregate.
	ErrItems = errors.New("the items do not match the aggregate")
	// ErrProgram is a defect of this software or of the machine that runs it: a program refuses a
	// child that the native verifier accepts, or does not have its listed commitment.
	ErrProgram = errors.New("internal error in a program of the aggregate")
)
