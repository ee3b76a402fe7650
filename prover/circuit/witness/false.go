package witness

import "errors"

// ErrFalse matches the error about a witness that is well-formed, but breaks its family's rules, as with a forged signature.
var ErrFalse = errors.New("the witness breaks the rules of its family")

// False marks an error as ErrFalse, and keeps its message.
func False(err error) error { return falseError{err} }

type falseError struct{ error }

func (e falseError) Unwrap() error      { return e.error }
func (falseError) Is(target error) bool { return target == ErrFalse }
