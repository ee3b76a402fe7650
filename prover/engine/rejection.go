//width:any

package engine

import "fmt"

// Code is the stable name of a reason for which a proof file is rejected.
type Code string

// These codes also apply to a user's circuit. Package family has the complete list.
const (
	CodeFile        Code = "J001-proof-file"
	CodeFamily      Code = "J002-family"
	CodeHash        Code = "J005-hash"
	CodeField       Code = "J006-field"
	CodeFingerprint Code = "J008-fingerprint"
	CodePublics     Code = "J009-public-values"
)

// Rejection says that a proof file is not what the spec asks for.
type Rejection struct {
	Code Code
	Err  error
}

func (e *Rejection) Error() string { return fmt.Sprintf("proof rejected (%s): %v", e.Code, e.Err) }

// Unwrap gives the cause.
func (e *Rejection) Unwrap() error { return e.Err }
