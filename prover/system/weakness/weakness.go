package weakness

import (
	"errors"
	"fmt"
	"strings"
)

// Weakness is one occurrence of a weakness.
type Weakness struct {
	Name Name
	// Table is the position of the table that has the weakness. It is 0 for a weakness of the whole circuit.
	Table int
	// Problem and Remedy are clauses for people, whose words may change.
	Problem, Remedy string
}

// Consequence is a clause that says what the weakness permits.
func (w Weakness) Consequence() string {
	if Leaks.Has(w.Name) {
		return "a proof can reveal its witness"
	}
	return "a false statement can have a proof"
}

// Description names the weakness, and says what it is and what it permits.
func (w Weakness) Description() string {
	return fmt.Sprintf("%s: %s, so %s", w.Name, w.Problem, w.Consequence())
}

// String is the text of a warning.
func (w Weakness) String() string { return w.Description() + "; " + w.Remedy + "." }

// List has the weaknesses of a circuit.
type List []Weakness

// String joins the warnings. It is empty for an empty list.
func (l List) String() string {
	var warnings []string
	for _, w := range l {
		warnings = append(warnings, w.String())
	}
	return strings.Join(warnings, " ")
}

// Refusal returns an *Error for the first weakness, or nil.
func (l List) Refusal() error {
	if len(l) == 0 {
		return nil
	}
	return &Error{Weakness: l[0]}
}

// Error refuses a weakness.
type Error struct {
	Weakness
	// Final says why the weakness cannot be accepted. It is empty if the user can accept it.
	Final string
	// Cause is another error that errors.Is and errors.As find, or nil.
	Cause error
}

func (e *Error) Error() string {
	return e.Description() + "; " + e.Advice(fmt.Sprintf("--accept-weakness %s (in Go, AcceptWeaknesses)", e.Name))
}

func (e *Error) Unwrap() error { return e.Cause }

// Advice returns the remedy, and then the option that accepts the weakness, or the reason for which none does.
func (e *Error) Advice(option string) string {
	if e.Final != "" {
		return fmt.Sprintf("%s; %s cannot be accepted, because %s", e.Remedy, e.Name, e.Final)
	}
	return fmt.Sprintf("%s, or accept that risk with %s", e.Remedy, option)
}

// Forbid gives the reason for which a weakness in the chain of err cannot be accepted. It returns other errors unchanged.
func Forbid(err error, reason string) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || e.Final != "" {
		return err
	}
	return &Error{Weakness: e.Weakness, Final: reason, Cause: e.Cause}
}
