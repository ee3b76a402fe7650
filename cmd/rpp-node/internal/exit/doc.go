// Package exit maps every error to a stable error code and to the exit code of the process.
//
// A command marks an error with UsageError or StartUpError, or wraps ErrRejected. Classify knows
// the errors of the other packages. Error codes are never reused.
package exit
