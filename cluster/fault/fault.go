package fault

import (
	"errors"
	"fmt"
	"time"
)

// Kind is the class of an error. It tells the caller how to react.
type Kind uint8

// The kinds of error. New kinds are only appended. Zero is not a valid kind.
const (
	Invalid         Kind = iota + 1 // The request is invalid; repeating it will not help.
	Unauthenticated                 // The caller has no valid certificate or token.
	Denied                          // The caller is not permitted to do this.
	NotFound                        // The requested item does not exist.
	Conflict                        // The current state does not permit the request.
	Exhausted                       // A capacity limit was reached; retry after RetryAfter.
	NoSpace                         // A disk is nearly full.
	Unavailable                     // There is no leader or quorum, or a node is not ready; try again.
	Rejected                        // A proof or a witness was checked and is invalid.
	Corrupt                         // Data is damaged, for example it does not match its digest.
	Internal                        // An unexpected error occurred.
)

// Error is an error that a user sees.
type Error struct {
	Kind       Kind
	Code       Code
	Message    string
	Remedy     string
	RetryAfter time.Duration // how long to wait; used with Exhausted, NoSpace and Unavailable
	Err        error         // the wrapped error, or nil
}

// Error returns the code, the message and the remedy in one line.
func (e *Error) Error() string {
	s := string(e.Code) + ": " + e.Message
	if e.Remedy != "" {
		s += "; " + e.Remedy
	}
	return s
}

// Unwrap returns the wrapped error, or nil.
func (e *Error) Unwrap() error { return e.Err }

// New returns an error with the given code and that code's kind and default remedy. The message
// is formatted as by [fmt.Errorf], so %w wraps an error.
func New(code Code, format string, args ...any) *Error {
	err := fmt.Errorf(format, args...)
	c := codes[code]
	return &Error{Kind: c.kind, Code: code, Message: err.Error(), Remedy: c.remedy, Err: errors.Unwrap(err)}
}

// After sets how long the caller should wait before it retries, and returns e.
func (e *Error) After(d time.Duration) *Error {
	e.RetryAfter = d
	return e
}

// Of returns the first [Error] in err's chain. If there is none, it wraps err with [CodeInternal].
func Of(err error) *Error {
	var e *Error
	if errors.As(err, &e) {
		return e
	}
	return New(CodeInternal, "%w", err)
}

// Is reports whether the first [Error] in err's chain has the given code.
func Is(err error, code Code) bool {
	var e *Error
	return errors.As(err, &e) && e.Code == code
}
