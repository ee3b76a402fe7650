//width:any

package lookup

import "errors"

// ErrMultiplicity is a batch whose buses could carry p messages or more.
var ErrMultiplicity = errors.New("lookup: the multiplicities could overflow the field")

// ErrUnsound is wrapped by the errors for a lookup that can balance although its messages do not.
var ErrUnsound = errors.New("unsound lookup")

// FlawError describes an unsound lookup. For a flaw of a whole bus, it has the place of the first lookup on that bus.
type FlawError struct {
	Table, Lookup   int
	Problem, Remedy string
}

func (e *FlawError) Error() string { return ErrUnsound.Error() + ": " + e.Problem + "; " + e.Remedy }

// Unwrap makes errors.Is(err, ErrUnsound) hold.
func (e *FlawError) Unwrap() error { return ErrUnsound }
